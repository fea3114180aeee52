namespace Orchestrator.Tests.Support;

/// <summary>
/// The program that tests start as an operator would: the release binary that <c>./test</c> names in <c>ORCH_BINARY</c>, or the development
/// build. A shim under a daemon that lives in the test's own process is always the development build: the two must be of one build.
/// </summary>
internal static class OrchBinary
{
    internal static string Path { get; } = Environment.GetEnvironmentVariable("ORCH_BINARY") ?? System.IO.Path.Combine(
        AppContext.BaseDirectory, "orch");
}
