namespace Orchestrator.Tests.Acceptance.Library;

/// <summary>The program of the last release, which <c>./test acceptance</c> builds from the git history.</summary>
internal static class ReleasedBinary
{
    internal static string Path => Environment.GetEnvironmentVariable("ORCH_RELEASED_BINARY")
        ?? throw new InvalidOperationException("ORCH_RELEASED_BINARY is not set: run this test with ./test acceptance");
}
