using Orchestrator.Shared.Model;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Tests.Unit.Shared.Volumes;

public sealed class VolumeMountTests
{
    [Theory]
    [InlineData("data", 1UL, true)]
    [InlineData("data", 2UL, true)]
    [InlineData("{{.Service.Name}}-{{.Task.Slot}}", 2UL, true)]
    [InlineData("data-{{.Task.ID}}", 1UL, false)]
    [InlineData("data-{{.Node.Hostname}}", 1UL, false)]
    [InlineData("data-{{index .Service.Labels \"tier\"}}", 1UL, false)]
    public void A_volume_can_be_owned_if_each_slot_has_one_name_for_it(string name, ulong replicas, bool isOwnable)
    {
        var spec = new ServiceSpec { Mode = new() { Replicated = new() { Replicas = replicas } } };
        Assert.Equal(isOwnable, VolumeMounts.FindBlocker(new() { Type = "volume", Source = name, Target = "/d" }, spec) is null);
    }

    [Theory]
    [InlineData("data.Task.Slot", false)]
    [InlineData("data-{{.Task.Slot}}", true)]
    public void Replicas_that_are_spread_own_only_volumes_of_their_slots(string name, bool isOwnable)
    {
        var spec = new ServiceSpec
        {
            Mode = new() { Replicated = new() { Replicas = 2 } }, TaskTemplate = new() { Placement = new() { MaxReplicas = 1 } },
        };
        Assert.Equal(isOwnable, VolumeMounts.FindBlocker(new() { Type = "volume", Source = name, Target = "/d" }, spec) is null);
    }
}
