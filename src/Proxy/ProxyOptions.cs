using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Proxy;

/// <summary>The directory of a proxy, its limits, and its ties to the process.</summary>
internal sealed record ProxyOptions(string Directory)
{
    internal const int DefaultMaxConnections = 32_768;
    internal const int DefaultMaxServiceRequests = 16_384;

    internal static readonly TimeSpan DefaultHandshakeTimeout = TimeSpan.FromSeconds(10);
    internal static readonly TimeSpan DefaultBackendWait = TimeSpan.FromSeconds(15);
    internal static readonly TimeSpan DefaultStartWait = TimeSpan.FromSeconds(60);
    internal static readonly TimeSpan DefaultConnectTimeout = TimeSpan.FromSeconds(3);
    internal static readonly TimeSpan DefaultIdleTimeout = TimeSpan.FromMinutes(2);
    internal static readonly TimeSpan DefaultStreamTimeout = TimeSpan.FromMinutes(60);

    internal int MaxConnections { get; init; } = DefaultMaxConnections;

    /// <summary>Asked four times a second. While it is true, the proxy closes connections.</summary>
    internal Func<bool> IsShortOfMemory { get; init; } = () => false;

    /// <summary>
    /// The requests of one service in flight. It is below the connections, so a service that hangs leaves some to the others.
    /// </summary>
    internal int MaxServiceRequests { get; init; } = DefaultMaxServiceRequests;

    internal int MaxCompressors { get; init; } = MemoryBudget.MinCompressors;

    /// <summary>The time for a connection's PROXY header, TLS handshake and first bytes.</summary>
    internal TimeSpan HandshakeTimeout { get; init; } = DefaultHandshakeTimeout;

    /// <summary>The time that a request waits for a task that accepts it.</summary>
    internal TimeSpan BackendWait { get; init; } = DefaultBackendWait;

    /// <summary>The same for a service that scales to zero, whose first task has to start.</summary>
    internal TimeSpan StartWait { get; init; } = DefaultStartWait;

    internal TimeSpan ConnectTimeout { get; init; } = DefaultConnectTimeout;

    /// <summary>Ends the connections to a task whose host has been cut off or has lost power for ten seconds.</summary>
    internal TcpKeepAlive TaskKeepAlive { get; init; } = new(Idle: 5, Interval: 1, ProbeCount: 5) { AlsoWhileSending = true };

    /// <summary>The time that a request may pass without a byte in either direction, unless its route names another.</summary>
    internal TimeSpan IdleTimeout { get; init; } = DefaultIdleTimeout;

    /// <summary>
    /// The least such time for upgraded connections, gRPC calls and server-sent events, and the time that a client may pause.
    /// </summary>
    internal TimeSpan StreamTimeout { get; init; } = DefaultStreamTimeout;

    /// <summary>The wait for a task's 100 Continue. Some servers never send it (RFC 9110, section 10.1.1).</summary>
    internal TimeSpan ContinueTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The time that the client of a TCP route may be silent after its task has ended the other direction.</summary>
    internal TimeSpan HalfCloseTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The folder of the access log's files.</summary>
    internal string LogDirectory { get => field ?? Path.Combine(Directory, "log", "proxy"); init; }

    /// <summary>The size at which the access log is rotated.</summary>
    internal long MaxLogBytes { get; init; } = Telemetry.AccessLogFile.DefaultMaxBytes;

    /// <summary>The user and group that <see cref="DropPrivileges"/> changes to.</summary>
    internal uint? User { get; init; }

    /// <summary>
    /// The time that idle connections stay open after a handover. Closing one loses a request that is just on its way, so responses
    /// ask busy clients to connect again.
    /// </summary>
    internal TimeSpan Linger { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Opens the listening socket of a port.</summary>
    internal Func<int, SafeFileHandle> Listen { get; init; } = TcpListeners.Open;

    /// <summary>Called when the files and ports are open, before the first byte of a client is read.</summary>
    internal Action? DropPrivileges { get; init; }
}
