using Orchestrator.Shared.Model;
using Orchestrator.Shared.ProjectFiles;

namespace Orchestrator.Tests.Unit.Cli.Commands.ProjectFiles;

/// <summary>The service has written its path without a group, as after a deploy by Docker's client.</summary>
public sealed class UnpinnedPathTests : MountScene
{
    [Theory]
    [InlineData("/srv/data", 1, true)]
    [InlineData("/usr/src/app/data", 1, true)]
    [InlineData("/var/lib/docker/volumes/db/_data", 1, true)]
    [InlineData("/srv/data", 2, false)]
    [InlineData("/srv/data", 1, false, "db")] // the image has a volume
    [InlineData("/var/lib/docker/containers/a", 1, false)]
    public async Task The_next_deploy_pins_it_if_one_node_has_all_its_data(string path, int filledNodes, bool isPinned, string image = "web")
    {
        var container = new ContainerSpec { Image = image, Mounts = [new() { Type = "bind", Source = path, Target = "/data" }] };
        Spec = new() { Services = [new() { Name = "app_web", TaskTemplate = new() { ContainerSpec = container } }] };
        for (var node = 0; node < Nodes.Count; node++)
            Nodes[node] = Nodes[node] with { Paths = [new(path) { HasContent = node < filledNodes }] };

        await DeployAsync($"services: {{web: {{image: {image}, volumes: ['{path}:/data']}}}}");

        Assert.Equal(isPinned, PlacementGroup.FindPinned(Spec.Services[0].TaskTemplate) is not null);
    }

    [Fact]
    public async Task A_volume_that_is_filled_from_one_of_several_nodes_names_them()
    {
        for (var node = 0; node < Nodes.Count; node++)
            Nodes[node] = Nodes[node] with { Paths = [new("/srv/data") { HasContent = true }] };
        var text = await DeployAsync("services: {web: {image: web, volumes: [{type: bind, source: /srv/data, target: /d, x-orch: {data: follow}}]}}");
        Assert.Contains("host-a, host-b", text, StringComparison.Ordinal);
    }
}
