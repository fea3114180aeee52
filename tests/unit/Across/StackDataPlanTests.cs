using Orchestrator.Cli.Commands.Stacks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Tests.Unit.Manager.Deploys;

namespace Orchestrator.Tests.Unit.Across;

/// <summary>The volumes that <c>stack rm --volumes</c> deletes.</summary>
public sealed class StackDataPlanTests
{
    [Fact]
    public void The_label_decides_and_not_the_name()
    {
        NodeStorage[] nodes =
        [
            Node("one", ("shop_data", "shop"), ("named", "shop"), ("shop_external", null), ("shop_old_data", "shop_old")),
            Node("two", ("shop_data", "shop"), ("named", "blog")),
        ];
        var stored = StackDataPlan.ListStored("shop", StackDataPlan.ListNames("shop", nodes, []), nodes);
        Assert.Equal(["named on one", "shop_data on one", "shop_data on two"], stored.Select(one => $"{one.Name} on {one.Hostname}"));
    }

    [Fact]
    public void A_volume_that_another_stack_mounts_stays()
    {
        var spec = FileScene.Read("services: {db: {image: 'db:1', volumes: ['data:/data']}}\nvolumes: {data: {}}").Services[0];
        var foreign = spec with { Name = "blog_export", Labels = Labels("blog") };
        Service[] services = [new() { Id = new("a"), Spec = spec }, new() { Id = new("b"), Spec = foreign }];
        Assert.Empty(StackDataPlan.FindShared("shop", ["shop_data"], services[..1]));
        Assert.Equal("blog_export", StackDataPlan.FindShared("shop", ["shop_data"], services)["shop_data"]);
    }

    private static Dictionary<string, string> Labels(string? stack) => stack is null ? [] : new() { [StackSpec.NamespaceLabel] = stack };

    private static NodeStorage Node(string name, params (string Name, string? Stack)[] volumes) => new()
    {
        NodeId = new(name), Hostname = name,
        Usage = new() { Volumes = [.. volumes.Select(volume => new Volume { Name = volume.Name, Labels = Labels(volume.Stack) })] },
    };
}
