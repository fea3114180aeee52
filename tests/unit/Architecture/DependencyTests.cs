using System.Reflection;
using System.Runtime.Versioning;
using System.Xml.Linq;

namespace Orchestrator.Tests.Unit.Architecture;

/// <summary>The allowed dependencies between projects: the table of ARCHITECTURE.md, "Allowed dependencies".</summary>
public sealed class DependencyTests
{
    [Theory]
    [InlineData("Orchestrator.Linux", "Orchestrator.Shared")]
    [InlineData("Orchestrator.Shared")]
    [InlineData("Orchestrator.Runtime", "Orchestrator.Files", "Orchestrator.Linux", "Orchestrator.Shared")]
    [InlineData("Orchestrator.Shim", "Orchestrator.Linux", "Orchestrator.Runtime", "Orchestrator.Shared")]
    [InlineData("Orchestrator.Files", "Orchestrator.Shared")]
    [InlineData("Orchestrator.Lab", "Orchestrator.Linux", "Orchestrator.Runtime", "Orchestrator.Shared")]
    [InlineData("Orchestrator.Proxy", "Orchestrator.Linux", "Orchestrator.Shared")]
    [InlineData("Orchestrator.Dashboard", "Orchestrator.Shared")]
    [InlineData("Orchestrator.Manager", "Orchestrator.Shared")]
    [InlineData("Orchestrator.Daemon", "Orchestrator.Linux", "Orchestrator.Manager", "Orchestrator.Proxy", "Orchestrator.Runtime",
        "Orchestrator.Shared", "Orchestrator.Worker", "Orchestrator.Worker.Agent", "Orchestrator.Worker.Engine",
        "Orchestrator.Worker.Images", "Orchestrator.Worker.Network", "Orchestrator.Worker.Volumes")]
    [InlineData("Orchestrator.Cli", "Orchestrator.Dashboard", "Orchestrator.Files", "Orchestrator.Shared")]
    [InlineData("orch", "Orchestrator.Cli", "Orchestrator.Daemon", "Orchestrator.Files", "Orchestrator.Lab", "Orchestrator.Linux",
        "Orchestrator.Proxy", "Orchestrator.Runtime", "Orchestrator.Shared", "Orchestrator.Shim")]
    [InlineData("orch-journal", "Orchestrator.Manager", "Orchestrator.Shared")]
    public void A_project_depends_only_on(string project, params string[] known)
    {
        var references = Assembly.Load(project).GetReferencedAssemblies().Select(r => r.Name!).Where(IsOurs);
        Assert.Empty(references.Except(known));
    }

    [Theory]
    [InlineData("Orchestrator.Worker.Images")]
    [InlineData("Orchestrator.Worker.Network")]
    [InlineData("Orchestrator.Worker.Volumes")]
    [InlineData("Orchestrator.Worker.Engine", "Images", "Network", "Volumes")]
    [InlineData("Orchestrator.Worker.Agent", "Engine", "Images", "Network", "Volumes")]
    [InlineData("Orchestrator.Worker", "Agent", "Engine", "Images", "Network", "Volumes")]
    public void A_project_of_the_worker_depends_only_on(string project, params string[] known) => A_project_depends_only_on(
        project,
        [
            "Orchestrator.Files", "Orchestrator.Linux", "Orchestrator.Runtime", "Orchestrator.Shared",
            .. known.Select(name => $"Orchestrator.Worker.{name}"),
        ]);

    /// <summary>Without the attribute, the platform analyzer checks a project for every system.</summary>
    [Theory]
    [InlineData("Orchestrator.Cli", null)]
    [InlineData("Orchestrator.Dashboard", null)]
    [InlineData("Orchestrator.Files", null)]
    [InlineData("Orchestrator.Shared", null)]
    [InlineData("Orchestrator.Linux", "linux")]
    [InlineData("Orchestrator.Runtime", "linux")]
    [InlineData("Orchestrator.Daemon", "linux")]
    public void Only_the_projects_of_hosts_are_bound_to_Linux(string project, string? platform) =>
        Assert.Equal(platform, Assembly.Load(project).GetCustomAttribute<SupportedOSPlatformAttribute>()?.PlatformName);

    [Fact]
    public void The_client_program_references_only_the_commands() => Assert.Equal(
        ["../Cli/Cli.csproj"],
        XDocument.Load(Checkout.At("src/Client/Client.csproj")).Descendants("ProjectReference")
            .Select(r => (string?)r.Attribute("Include")));

    private static bool IsOurs(string assembly) =>
        assembly.StartsWith("Orchestrator.", StringComparison.Ordinal) || assembly is "orch" or "orch-journal";
}
