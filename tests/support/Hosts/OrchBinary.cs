using Orchestrator.Cli.Commands;

namespace Orchestrator.Tests.Support;

/// <summary>
/// The program that tests start as an operator would: the release binary that <c>./test</c> names in <c>ORCH_BINARY</c>, or the development
/// build. A shim under a daemon that lives in the test's own process is always the development build: the two must be of one build.
/// </summary>
internal static class OrchBinary
{
    internal static string Path { get; } = Environment.GetEnvironmentVariable("ORCH_BINARY") ?? System.IO.Path.Combine(
        AppContext.BaseDirectory, "orch");

    /// <summary>The client for laptops that <c>./test client</c> names in <c>ORCH_CLIENT</c>; otherwise the same program.</summary>
    internal static string Client { get; } = Environment.GetEnvironmentVariable("ORCH_CLIENT") ?? Path;

    /// <summary>The client, unless the command needs a Linux host.</summary>
    internal static string Choose(string[] arguments) =>
        HostCommandNames.All.Any(name => $"{string.Join(' ', arguments)} ".StartsWith(name + " ", StringComparison.Ordinal))
            ? Path
            : Client;
}
