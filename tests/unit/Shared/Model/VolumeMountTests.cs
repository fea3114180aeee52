using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Tests.Unit.Shared.Model;

public sealed class VolumeMountTests
{
    [Theory]
    [InlineData("data", 1UL, true)]
    [InlineData("data", 2UL, false)]
    [InlineData("data.Task.Slot", 2UL, false)]
    [InlineData("{{.Service.Name}}-{{.Task.Slot}}", 2UL, true)]
    [InlineData("data-{{.Task.ID}}", 1UL, false)]
    [InlineData("data-{{.Node.Hostname}}", 1UL, false)]
    [InlineData("data-{{index .Service.Labels \"tier\"}}", 1UL, false)]
    public void A_volume_can_be_owned_if_each_slot_has_one_name_of_its_own(string name, ulong replicas, bool isOwnable)
    {
        var mode = new ServiceMode { Replicated = new() { Replicas = replicas } };
        Assert.Equal(isOwnable, VolumeMounts.FindBlocker(new() { Type = "volume", Source = name, Target = "/d" }, mode) is null);
    }
}
