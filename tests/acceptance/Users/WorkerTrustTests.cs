namespace Orchestrator.Tests.Acceptance.Users;

/// <summary>The ways that tasks and workers do not have, in a cluster of a manager and a worker.</summary>
public sealed class WorkerTrustTests
{
    private const string Server = "busybox:latest sh -c 'mkdir /w; hostname >/w/index.html; exec httpd -f -h /w'";

    [Fact]
    public async Task Tasks_on_ingress_reach_only_published_ports_and_a_worker_pushes_only_with_a_token()
    {
        using var work = new ScratchFolder();
        await using var lab = await LabCluster.UpAsync(2, "--managers", "1");
        await IngressIsolatesAsync(lab);
        await PushNeedsTokenAsync(lab, work);
    }

    private static async Task IngressIsolatesAsync(LabCluster lab)
    {
        var orch = lab.Orch("host1");
        (string Name, string Host, int Port)[] services = [("client", "host1", 8080), ("near", "host1", 8081), ("far", "host2", 8082)];
        await Task.WhenAll(services.Select(one => orch.RunAsync(
            $"service create -q --init --name {one.Name} --hostname {one.Name} -p {one.Port}:80 "
            + $"--constraint node.hostname=={one.Host} {Server}")));
        var client = orch.With("exec client.1 timeout 2 wget -qO-");
        await Task.WhenAll(services.Select(async one =>
        {
            await client.EventuallyAsync($"http://{lab.Address("host1")}:{one.Port}", one.Name);
            await client.EventuallyAsync($"http://{lab.Address("host2")}:{one.Port}", one.Name);
            var address = await orch.RunAsync($"inspect {one.Name}.1 --format {{{{.NetworkSettings.Networks.ingress.IPAddress}}}}");
            Assert.Equal(one.Name == "client" ? "client" : "", (await client.TryAsync($"http://{address}")).Output.Trim());
        }));
        await orch.RefusedAsync("network trace client.1 near.1:80", "ingress");
    }

    private static async Task PushNeedsTokenAsync(LabCluster lab, ScratchFolder work)
    {
        var manager = lab.Orch("host1");
        var worker = CommandRunner.Machine.With($"env DOCKER_CONFIG={work.Path} '{OrchBinary.Path}' -H unix://{lab.Socket("host2")}");
        await manager.RunAsync("registry enable");
        await worker.RunAsync("tag busybox:latest host2:5000/hr/app:1");
        await worker.RefusedAsync("push host2:5000/hr/app:1", "a push needs a token");
        var token = await manager.RunAsync("registry token create --push ci");
        await worker.WithInput(token).RunAsync("login -u ci --password-stdin host2:5000");
        await worker.EventuallyAsync("push host2:5000/hr/app:1");
        await manager.ShowsAsync("events --audit", "registry-image push .*by=registry-token:.*name=hr/app:1");
    }
}
