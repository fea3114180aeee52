using Orchestrator.Tests.Acceptance.Apps;

namespace Orchestrator.Tests.Acceptance.Volumes;

/// <summary>A bind mount of a folder that all hosts see stands in for a file server.</summary>
public sealed class FileServerTests : IDisposable
{
    private readonly TemporaryDirectory server = new();

    public void Dispose() => server.Dispose();

    [Theory]
    [InlineData("./uploads", "")]
    [InlineData("uploads", "volumes: {uploads: {}}")]
    public async Task Data_moves_to_a_server_under_its_own_name_once_the_copy_is_complete(string source, string volumes)
    {
        await using var lab = await LabCluster.UpAsync(2);
        using var app = new AppFolder(lab, Compose($"'{source}:/uploads'", volumes));
        app.Write("uploads/.keep", "");
        await app.DeployAsync("run on one node.*data: shared");
        await app.ExecAsync("web.1", "echo cat >/uploads/first");

        var device = $"volumes: {{uploads: {{driver_opts: {{type: none, o: bind, device: {server.Path}}}}}}}";
        app.Write("compose.yml", Compose("'uploads:/uploads'", device));
        await app.RefusedAsync($"orch stack stop app.*orch volume cp app_uploads:/. DIRECTORY.*moved_from: {source}");

        // An upload after the copy must not be left behind.
        await app.Orch.RunAsync($"volume cp app_uploads:/. {server.Path}");
        await app.ExecAsync("web.2", "echo dog >/uploads/second");
        var moved = $"{{type: volume, source: uploads, target: /uploads, x-orch: {{moved_from: {source}}}}}";
        app.Write("compose.yml", Compose(moved, device.Replace(server.Path, server["nope"], StringComparison.Ordinal)));
        await app.RefusedAsync("cannot check the copy: mount the new volume");
        app.Write("compose.yml", Compose(moved, device));
        await app.RefusedAsync("lacks files.*such as second");

        await app.Orch.RunAsync("stack stop app");
        await app.Orch.RunAsync($"volume cp app_uploads:/. {server.Path}");
        await app.DeployAsync("volume app_uploads is kept");
        await app.ExecAsync("web.1", "echo eel >/uploads/third");
        Assert.Equal("cat\ndog\neel", await app.ExecAsync("web.2", "cat /uploads/*"));
        Assert.Equal("eel\n", File.ReadAllText(server["third"]));

        var tasks = await app.Orch.RunAsync("service ps -q app_web");
        await app.DeployAsync();
        Assert.Equal(tasks, await app.Orch.RunAsync("service ps -q app_web"));
        Assert.DoesNotMatch("[0-9a-f]{64}", await app.Orch.RunAsync("volume ls"));
    }

    [Fact]
    public async Task An_external_volume_with_options_is_refused_until_every_node_has_it()
    {
        await using var lab = await LabCluster.UpAsync(2);
        using var app = new AppFolder(lab, Compose("'share:/uploads'", "volumes: {share: {external: true}}"));
        File.WriteAllText(server["photo"], "cat");
        var create = $"volume create --opt type=none --opt o=bind --opt device={server.Path} share";

        await lab.Orch().RunAsync(create);
        await app.RefusedAsync("volume share has driver options on host1, but not on host2");
        await lab.Orch().RefusedAsync("service create -d --name one --mount src=share,dst=/a --no-resolve-image busybox", "not on host2");

        await lab.Orch("host2").RunAsync(create);
        await app.DeployAsync();
        Assert.Equal("cat", await app.ExecAsync("web.2", "cat /uploads/photo"));
    }

    [Fact]
    public async Task A_node_that_comes_later_gets_no_task_until_it_has_the_external_volume()
    {
        await using var lab = await LabCluster.UpAsync(2);
        File.WriteAllText(server["photo"], "cat\n");
        var create = $"volume create --opt type=none --opt o=bind --opt device={server.Path} share";
        await lab.Orch().RunAsync("node update --availability drain host2");
        await lab.Orch().RunAsync(create);
        await lab.Orch().RunAsync(
            "service create -d --name web --mode global --mount src=share,dst=/a --no-resolve-image busybox tail -f /a/photo");

        await lab.Orch().RunAsync("node update --availability active host2");
        await lab.Orch().EventuallyAsync("service ps --no-trunc web", "missing external volume on 1 node");
        await lab.Orch("host2").RunAsync(create);

        await lab.Orch().EventuallyAsync("service logs web", "host2.*cat");
    }

    private static string Compose(string mount, string volumes) =>
        $"services: {{web: {{{AppFolder.Idle}, volumes: [{mount}], deploy: {{replicas: 2, update_config: {{monitor: 1s}}}}}}}}\n{volumes}";
}
