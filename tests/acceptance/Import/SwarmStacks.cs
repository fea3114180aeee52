namespace Orchestrator.Tests.Acceptance.Import;

/// <summary>The stacks shop and blog, in the Swarm and in orch. A slot is named like <c>shop_db.1</c>.</summary>
internal static class SwarmStacks
{
    internal static async Task DeployAsync(this DockerLab site)
    {
        var docker = site.Docker();
        await docker.RunAsync("node update --label-add tier=front host1");
        await docker.RunAsync("network create --driver overlay shared");
        await docker.RunAsync("stack deploy --resolve-image never --compose-file shop.yml shop");
        await docker.RunAsync("stack deploy --resolve-image never --compose-file blog.yml blog");
        await docker.EventuallyAsync("service ls --format {{.Replicas}}", @"^((\d)/\2(?<!0)\s*){5}$");
    }

    internal static async Task<string> HostAsync(this CommandRunner manager, string slot)
    {
        var tasks = await manager.EventuallyAsync(
            "service ps --filter desired-state=running --format {{.Name}}={{.Node}} " + slot.Split('.')[0], $"{slot}=host");
        return tasks.Split('\n').Single(task => task.StartsWith($"{slot}=")).Split('=')[1];
    }

    /// <summary>Runs programs in the slot's container of Docker.</summary>
    internal static async Task<CommandRunner> InSwarmAsync(this DockerLab site, string slot)
    {
        var docker = site.Docker(await site.Docker().HostAsync(slot));
        return docker.With("exec " + await docker.EventuallyAsync($"ps --quiet --filter name={slot}.", "."));
    }

    internal static Task<string> SpecsAsync(this DockerLab site) =>
        site.Docker().RunAsync("service inspect --format '{{json .Spec}}' shop_db shop_web blog_web blog_mesh blog_store");

    /// <summary>The folder of the volume of blog_store.1 below a data root of Docker or orch.</summary>
    internal static string StoreFolder(string root) => $"{root}/volumes/blog_files-1/_data";

    internal static async Task ServesAsync(this DockerLab site, string host, int port, string page) =>
        Assert.Equal(page, await site.Lab.Network().GetAsync($"http://{site.Lab.Endpoint(host, port)}/"));

    internal static async Task HasNoHelpersAsync(this DockerLab site)
    {
        const string Helpers = "--quiet --filter label=orch.import.helper";
        foreach (var host in DockerLab.Hosts)
        {
            Assert.Empty(await site.Docker(host).RunAsync($"ps --all {Helpers}"));
            Assert.Empty(await site.Docker(host).RunAsync("images --quiet orch-import"));
        }
        Assert.Empty(await site.Docker().RunAsync($"service ls {Helpers}"));
        Assert.Empty(await site.Orch.RunAsync($"service ls {Helpers}"));
    }
}
