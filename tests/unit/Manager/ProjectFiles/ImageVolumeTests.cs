using Orchestrator.Manager.ProjectFiles.Changes;
using Orchestrator.Manager.ProjectFiles.State;
using Orchestrator.Tests.Unit.Manager.Deploys;

namespace Orchestrator.Tests.Unit.Manager.ProjectFiles;

/// <summary>No deploy could read the image of <c>db</c>, and its node has mounted the image's volume at <c>/data</c> by name.</summary>
public sealed class ImageVolumeTests
{
    [Theory]
    [InlineData("/data", true, true)]
    [InlineData("/data/tables", true, true)]
    [InlineData("/data", false, false)]
    [InlineData("/logs", true, false)]
    public async Task A_new_mount_replaces_data_if_it_hides_the_files_of_that_volume(string target, bool hasFiles, bool isLoss)
    {
        var scene = new FileScene();
        await scene.RunAsync(FileScene.Read("services: {db: {image: db}}"));
        var node = scene.State.Nodes.Values.First();
        var description = node.Description! with { Volumes = new() { Plain = [new() { Name = "shop_db_data_1", HasFiles = hasFiles }] } };
        var before = scene.State with
        {
            Nodes = scene.State.Nodes.SetItem(node.Id, node with { Description = description }),
            Mounts = scene.State.Mounts.SetItem("shop", new("shop") { UnreadImages = ["shop_db"] }),
        };
        var spec = FileScene.Read($"{{services: {{db: {{image: db, volumes: ['new:{target}']}}}}, volumes: {{new: {{}}}}}}").Services[0];
        var service = before.ServiceIndex.Named("shop_db")!;
        var next = before with { Services = before.Services.SetItem(service.Id, service with { Spec = spec }) };

        var changes = new SourceChangePlan(before, [spec]).List(ImageVolumePlan.WithReplacedUsers(before, next, "shop", []));

        Assert.Equal(isLoss, changes.Exists(change => change.IsReplaced && ImageVolumePlan.IsUnrecorded(before, change.Record)));
    }
}
