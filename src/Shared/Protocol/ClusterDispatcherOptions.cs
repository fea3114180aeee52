using Orchestrator.Shared.Hosting;

namespace Orchestrator.Shared.Protocol;

/// <summary>The options of a node's search for the leading manager.</summary>
public sealed record ClusterDispatcherOptions
{
    /// <summary>The managers that the node knew when it last ran.</summary>
    public required IReadOnlyList<ManagerPeer> Managers { get; init; }

    /// <summary>Returns a link to a manager; null when its address is not valid. The connection is opened at the first call.</summary>
    public required Func<ManagerPeer, DispatcherLink?> Dial { get; init; }

    /// <summary>Returns random numbers in [0, 1).</summary>
    public required Func<double> Jitter { get; init; }

    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>
    /// Fills in what the agent does not know about its node: its address, and the issuer of its certificate. Called for each session.
    /// </summary>
    public Func<SessionRequest, SessionRequest> Complete { get; init; } = request => request;

    /// <summary>Receives every message of a session before the agent does. The node handles the managers, role and roots in it.</summary>
    public Action<Assignments> OnMessage { get; init; } = _ => { };

    /// <summary>Called when a session has ended.</summary>
    public Action OnEnd { get; init; } = () => { };

    /// <summary>Called whenever a manager says that this node is no member.</summary>
    public Action OnDisowned { get; init; } = () => { };

    /// <summary>Returns the manager with the address at which it was found, if that is not the listed one.</summary>
    public Func<ManagerPeer, ManagerPeer> Locate { get; init; } = peer => peer;

    /// <summary>Whether a node of a large cluster keeps a connection to each follower. See <see cref="ElectionWatch"/>.</summary>
    public bool WatchesElections { get; init; } = true;

    /// <summary>The time without a response from a manager after which the next one is asked, too.</summary>
    public TimeSpan HedgeDelay
    {
        get;
        init => field = value > TimeSpan.Zero ? value : throw new ArgumentOutOfRangeException(nameof(value));
    } = TimeSpan.FromMilliseconds(200);

    /// <summary>The timeout for a manager's first message. It grows each time that it expires. A leader responds at once.</summary>
    public Backoff FirstMessageTimeout { get; init; } =
        new() { First = TimeSpan.FromSeconds(1), Max = TimeSpan.FromSeconds(3), Factor = 1.5 };

    /// <summary>The delay before a manager that refused is asked again.</summary>
    public Backoff RetryBackoff { get; init; } = new() { First = TimeSpan.FromMilliseconds(100), Max = TimeSpan.FromSeconds(1) };

    /// <summary>The time limit of the search for a session, after which the caller gets an error.</summary>
    public TimeSpan Timeout
    {
        get;
        init => field = value > TimeSpan.Zero ? value : throw new ArgumentOutOfRangeException(nameof(value));
    } = TimeSpan.FromSeconds(5);
}

/// <summary>A link to one manager's dispatcher.</summary>
/// <param name="Channel">The connection. Disposed when it is no longer needed or the manager did not answer.</param>
public sealed record DispatcherLink(IDispatcher Dispatcher, IDisposable? Channel)
{
    /// <summary>
    /// The timestamp at which the manager's host last accepted a connection of this link. The kernel does that at once, also for a daemon
    /// that is too slow for the TLS handshake.
    /// </summary>
    public Func<long> AcceptedAt { get; init; } = static () => long.MinValue;
}
