using Orchestrator.Cli.Commands.Nodes.Hosts;
using Orchestrator.Cli.Commands.Releases;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Cli.Commands.Nodes;

public sealed class HostPlanTests
{
    private static readonly ReleaseFile[] Ours = [new("orch", null, "x86_64", "abc", "abc")];

    [Fact]
    public void A_host_without_orch_gets_it() =>
        Assert.Equal((0, true), Decide("kernel=6.1.0-37-amd64\nmachine=x86_64\nsystemd=yes\nfree=9000000\n"));

    [Theory]
    [InlineData("digest=abc\nactive=yes", false)]
    [InlineData("digest=abc", true)]
    [InlineData("digest=other\nactive=yes", true)]
    [InlineData("digest=other\nactive=yes\npackage=deb", false)]
    public void Orch_is_installed_again_unless_the_same_program_runs_or_a_package_has_it(string found, bool installs) =>
        Assert.Equal((0, installs),
            Decide($"root=sudo\nkernel=5.14.0-4.el9\nmachine=x86_64\nsystemd=yes\nfree=9000000\nversion=orch version 0.5.0\n{found}\n"));

    [Theory]
    [InlineData("active=yes\npackage=deb", 0)]
    [InlineData("package=deb", 1)]
    [InlineData("active=yes", 1)]
    public void A_host_with_another_cpu_can_join_if_it_runs_a_package(string found, int problems) =>
        Assert.Equal(problems, Decide($"kernel=6.1.0\nmachine=aarch64\nsystemd=yes\nfree=9000000\n{found}\n").Problems);

    [Fact]
    public void All_problems_are_named_at_once()
    {
        var facts = RemoteHostFacts.Parse(
            "Welcome!\r\nlacks=tar\nkernel=5.10.0-8-arm64\nmachine=aarch64\nfree=512000\nbusy=2377/tcp\nbusy=4789/udp\n");
        var problems = string.Join('\n', HostPlan.Create(facts, PackagePlan.Create(Ours, facts)).Problems);
        foreach (var named in (string[])["install tar", "aarch64", "5.10.0-8-arm64 is older than 5.14", "systemd", "500 MiB", "2377/tcp",
            "4789/udp"])
            Assert.Contains(named, problems, StringComparison.Ordinal);
    }

    [Fact]
    public void Output_of_another_program_is_refused() =>
        Assert.Throws<FormatException>(() => RemoteHostFacts.Parse("This account is disabled.\n"));

    [Fact]
    public void A_repeated_add_changes_only_what_is_missing()
    {
        var spec = new NodeSpec
        {
            Role = NodeRole.Manager, Labels = new Dictionary<string, string>(StringComparer.Ordinal) { ["disk"] = "fast", ["row"] = "1" },
        };
        Assert.Null(
            NodeJoin.Completed(spec, manager: true, new Dictionary<string, string>(StringComparer.Ordinal) { ["disk"] = "fast" }));
        Assert.Null(NodeJoin.Completed(spec, manager: false, new Dictionary<string, string>(StringComparer.Ordinal)));
        var changed = NodeJoin.Completed(spec with { Role = NodeRole.Worker }, manager: true,
            new Dictionary<string, string>(StringComparer.Ordinal) { ["disk"] = "slow" })!;
        Assert.Equal(NodeRole.Manager, changed.Role);
        Assert.Equal("disk=slow row=1",
            string.Join(' ', changed.Labels.OrderBy(l => l.Key, StringComparer.Ordinal).Select(l => $"{l.Key}={l.Value}")));
    }

    private static (int Problems, bool Installs) Decide(string found)
    {
        var facts = RemoteHostFacts.Parse(found);
        var plan = HostPlan.Create(facts, PackagePlan.Create(Ours, facts));
        return (plan.Problems.Count, plan.Installs);
    }
}
