using Orchestrator.Manager.Deploys.Changes;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Volumes;
using Orchestrator.Tests.Unit.Manager.Problems;
using Orchestrator.Tests.Unit.Manager.Volumes;

namespace Orchestrator.Tests.Unit.Manager.Deploys;

/// <summary>Each letter is a node's response: d if its volume has a device, n if not, and s if the node is silent.</summary>
public sealed class ExternalVolumeTests
{
    private static readonly Mount Share = new() { Type = "volume", Source = "share", Target = "/share" };

    private readonly ProblemScene scene = new(3);

    [Theory]
    [InlineData("dnn", "", "^volume share has driver options on host-1, but not on host-2, host-3")]
    [InlineData("dns", "", "^volume share .* but not on host-2, where")]
    [InlineData("dds", "", "^WARNING: .* on host-3 unless it has them there too")]
    [InlineData("dnn", "local", "^WARNING: ")]
    [InlineData("dnn", "constrained", "^$")]
    [InlineData("ddd", "", "^$")]
    [InlineData("nnn", "", "^$")]
    public void A_new_mount_needs_the_device_on_every_node_that_may_run_it(string nodes, string variant, string pattern)
    {
        var local = new VolumeOptions { Labels = new Dictionary<string, string> { [VolumeLabels.Data] = "local" } };
        var spec = VolumeAffinityTests.WithMount(Scene.Spec("web", 3), variant == "local" ? Share with { VolumeOptions = local } : Share);
        if (variant == "constrained")
            spec = spec with { TaskTemplate = spec.TaskTemplate with { Placement = new() { Constraints = ["node.id==node-1"] } } };

        Assert.Matches(pattern, Judge(new CreateService(new("web"), spec) { At = scene.Scene.Now }, nodes));
    }

    [Theory]
    [InlineData(true, "^$")]
    [InlineData(false, "^WARNING: ")]
    public void A_service_that_has_the_mount_is_updated_and_warned_only_if_its_node_lacks_the_device(bool hasDevice, string pattern)
    {
        var id = scene.Create(VolumeAffinityTests.WithMount(Scene.Spec("web", 3), Share));
        scene.Obey();
        var (web, primary) = (scene.Scene.State.Services[id], scene.Scene.State.Volumes["share"].Primary);
        var nodes = string.Concat(scene.Scene.State.Nodes.Keys.Select(node => node == primary == hasDevice ? 'd' : 'n'));

        var update = new UpdateService(id, web.Version.Index, Scene.WithImage(web.Spec, "web:2"), false) { At = scene.Scene.Now };
        Assert.Matches(pattern, Judge(update, nodes));
    }

    private string Judge(Command command, string nodes)
    {
        var plan = new ExternalVolumePlan(scene.Scene.State, CommandApplier.DryRun(scene.Scene.State, command).State, command);
        Assert.Equal(["share"], plan.BuildQuery()!.DriverVolumes!);
        var reports = nodes.Select((response, i) => new PathReport
        {
            NodeId = $"node-{i + 1}", Hostname = $"host-{i + 1}", Problem = response == 's' ? "it is down" : null,
            DriverVolumes = response == 'd' ? ["share"] : [],
        });
        return string.Concat(plan.List([.. reports]).Select(finding => finding.Text));
    }
}
