using System.Reflection;

namespace Orchestrator.Tests.Unit.Architecture;

/// <summary>The allowed dependencies between projects: the table of ARCHITECTURE.md, "Who may know whom".</summary>
public sealed class DependencyTests
{
    [Theory]
    [InlineData("Orchestrator.Linux")]
    [InlineData("Orchestrator.Shared")]
    [InlineData("Orchestrator.Runtime", "Orchestrator.Linux", "Orchestrator.Shared")]
    [InlineData("Orchestrator.Shim", "Orchestrator.Linux", "Orchestrator.Runtime", "Orchestrator.Shared")]
    [InlineData("Orchestrator.Files", "Orchestrator.Linux", "Orchestrator.Runtime", "Orchestrator.Shared")]
    [InlineData("Orchestrator.Lab", "Orchestrator.Linux", "Orchestrator.Runtime", "Orchestrator.Shared")]
    [InlineData("Orchestrator.Proxy", "Orchestrator.Linux", "Orchestrator.Shared")]
    [InlineData("Orchestrator.Dashboard", "Orchestrator.Shared")]
    [InlineData("Orchestrator.Worker", "Orchestrator.Files", "Orchestrator.Linux", "Orchestrator.Runtime", "Orchestrator.Shared")]
    [InlineData("Orchestrator.Manager", "Orchestrator.Shared")]
    [InlineData("Orchestrator.Daemon", "Orchestrator.Linux", "Orchestrator.Manager", "Orchestrator.Proxy", "Orchestrator.Runtime",
        "Orchestrator.Shared", "Orchestrator.Worker")]
    [InlineData("orch", "Orchestrator.Daemon", "Orchestrator.Dashboard", "Orchestrator.Files", "Orchestrator.Lab", "Orchestrator.Linux",
        "Orchestrator.Proxy", "Orchestrator.Runtime", "Orchestrator.Shared", "Orchestrator.Shim")]
    [InlineData("orch-journal", "Orchestrator.Manager", "Orchestrator.Shared")]
    public void A_project_depends_only_on(string project, params string[] known)
    {
        var references = Assembly.Load(project).GetReferencedAssemblies().Select(r => r.Name!).Where(IsOurs);
        Assert.Empty(references.Except(known));
    }

    private static bool IsOurs(string assembly) =>
        assembly.StartsWith("Orchestrator.", StringComparison.Ordinal) || assembly is "orch" or "orch-journal";
}
