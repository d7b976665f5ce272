#!/bin/bash
# boot.sh NAME BUILT: runs in the lab's directory, as the first process of a host's namespaces.
set -euo pipefail
[ $$ = 1 ]
name=$1 built=$2 lab=$PWD
hostname "$name"
mkdir -p "$name"
mount --bind "$name" "$name"
cd "$name"
mkdir -p usr etc proc dev run mnt media root home srv tmp var/{tmp,log/units,lib/dpkg/{info,updates}}
chmod 1777 tmp var/tmp
for dir in usr etc; do
	layer=$lab/overlays/$name/$dir
	mkdir -p "$layer"/{upper,work}
	mount -t overlay overlay -o "lowerdir=/$dir,upperdir=$layer/upper,workdir=$layer/work" $dir
done

if [ ! -L bin ]; then
	ln -s usr/{bin,sbin,lib,lib64} .
	rm -rf etc/{parterre,resolv.conf,systemd/system/*} usr/bin/{systemctl,journalctl,sudo} usr/local/bin/parterre*
	cp "$built/systemd" usr/bin/systemctl
	ln -s systemctl usr/bin/journalctl
	ln -s systemctl usr/bin/sudo
	# dpkg knows only the packages on which ours depends.
	for package in systemd ca-certificates; do
		dpkg --status $package | grep -E '^(Package|Status|Maintainer|Architecture|Version|Description):'
		echo
		touch var/lib/dpkg/info/$package.list
	done >var/lib/dpkg/status
fi

mount -t proc proc proc
mount -t tmpfs -o mode=755 tmpfs run
mount -t tmpfs -o mode=755 tmpfs dev
mkdir -p run/systemd/system run/machine dev/pts
mkdir -m 1777 dev/shm run/lock
cp -a /dev/{null,zero,full,random,urandom,tty,fd,stdin,stdout,stderr} dev
mount -t devpts -o newinstance,ptmxmode=666 devpts dev/pts
ln -s pts/ptmx dev/ptmx
mount --bind "$lab/mnt" mnt
mount --bind "$lab/hosts" etc/hosts
mount --bind -r "$built" media
pivot_root . run/machine
umount --lazy /run/machine
cd /

# The shell stays, since the first process must collect orphans.
systemctl boot &
wait $!
