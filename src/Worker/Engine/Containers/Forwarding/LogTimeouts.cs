namespace Orchestrator.Worker.Engine.Containers.Forwarding;

/// <summary>The timeouts of a connection to a log receiver.</summary>
internal sealed record LogTimeouts
{
    /// <summary>The time that a receiver may take to accept a message; null: as long as its connection is open.</summary>
    public TimeSpan? Write { get; init; }

    /// <summary>The time that a receiver may take to acknowledge a message; null: no limit.</summary>
    public TimeSpan? Ack { get; init; }

    /// <summary>
    /// After this time the next message goes over a new connection, so that a name that got other addresses is noticed; null: never.
    /// </summary>
    public TimeSpan? MaxConnectionAge { get; init; }
}
