namespace Orchestrator.Shared.Hosting;

/// <summary>This build of orch.</summary>
public static class Release
{
    /// <summary>The assemblies' version, as a literal for a fast <c>--version</c>; a test compares the two.</summary>
    public const string Version = "0.16.0";
}
