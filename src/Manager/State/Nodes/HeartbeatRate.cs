namespace Orchestrator.Manager.State.Nodes;

/// <summary>Decides how often the nodes send heartbeats.</summary>
internal static class HeartbeatRate
{
    /// <summary>
    /// The maximum number of heartbeats that a leader should get in a second, from all nodes together. New sessions after a change of
    /// leader come at the same rate, and their TLS handshakes then take most of a CPU.
    /// </summary>
    internal const int MaxPerSecond = 100;

    /// <summary>
    /// The period for a number of nodes: the requested one, or a longer one if that would cause too many heartbeats a second.
    /// </summary>
    internal static TimeSpan Period(TimeSpan wanted, int nodes)
    {
        var min = TimeSpan.FromSeconds((double)nodes / MaxPerSecond);
        return wanted > min ? wanted : min;
    }
}
