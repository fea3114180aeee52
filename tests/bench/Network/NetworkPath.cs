namespace Orchestrator.Tests.Bench.Network;

/// <summary>The way from a client's network namespace to an address in a server's, each named by a process in it.</summary>
internal sealed record NetworkPath(string Title, int Client, int Server, string Address)
{
    /// <summary>Paths to the same namespace need different ports, because each has a server of its own.</summary>
    internal int Port { get; init; } = 80;
}
