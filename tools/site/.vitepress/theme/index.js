// @ts-check
/// <reference types="vitepress/client" />
// VitePress' theme, with the device's own fonts.

import theme from 'vitepress/theme-without-fonts';
import './style.css';

/** @type {import('vitepress').Theme} */
export default {
  extends: theme,
  enhanceApp({ router }) {
    // The API's reference is no page of VitePress, so the browser must load it.
    router.onBeforeRouteChange = to => {
      if (!to.endsWith('/api.html')) return true;
      location.assign(to);
      return false;
    };
  },
};
