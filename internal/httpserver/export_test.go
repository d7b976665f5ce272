package httpserver

// WaitingBytes returns the memory that the port counts for waiting streams.
func (s *Server) WaitingBytes() int64 { return s.port.waitingBytes.Load() }
