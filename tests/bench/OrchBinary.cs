namespace Orchestrator.Tests.Bench;

/// <summary>The release binary under measurement: figures of a development build say nothing.</summary>
internal static class OrchBinary
{
    internal static string Path { get; } = System.IO.Path.GetFullPath(
        Environment.GetEnvironmentVariable("ORCH_BINARY") ?? throw new InvalidOperationException(
            "set ORCH_BINARY to the release binary (build/release/orch)"));

    /// <summary>The native client that <c>ORCH_CLIENT</c> names (build/client/orch); otherwise the same binary.</summary>
    internal static string Client { get; } = System.IO.Path.GetFullPath(Environment.GetEnvironmentVariable("ORCH_CLIENT") ?? Path);
}
