namespace Orchestrator.Tests.Acceptance.Import;

/// <summary>A lab whose first three hosts run a Swarm of Debian's Docker beside orch. The last three hosts are orch's cluster.</summary>
/// <remarks><c>ORCH_TEST_DEBIAN=12</c> takes Docker 20.10 and Compose 1 instead of Debian 13's Docker 26 and Compose 2.</remarks>
internal sealed class DockerLab : IAsyncDisposable
{
    internal const string Registry = "192.168.200.11:5000";
    internal const string Password = "a long password";
    internal static readonly string[] Hosts = ["host1", "host2", "host3"];

    private static readonly string Debian = Environment.GetEnvironmentVariable("ORCH_TEST_DEBIAN") ?? "13";
    private static readonly Lazy<Task<string>> Unpacked =
        new(() => new CommandRunner([Checkout.At("tests/acceptance/Import/unpack-docker")]).RunAsync(Debian));

    private DockerLab(string programs, LabCluster lab)
    {
        (Lab, Manager) = (lab, lab.Hosts.TakeLast(3).First());
        SearchPath = $"{Work.Path}:{programs}/usr/bin:{programs}/usr/sbin:/usr/sbin:/usr/bin";
    }

    internal LabCluster Lab { get; }

    /// <summary>The manager of orch's cluster.</summary>
    internal string Manager { get; }

    /// <summary>The working directory of all commands, with a copy of the folder <c>Files</c>.</summary>
    internal ScratchFolder Work { get; } = new();

    internal string SearchPath { get; }

    /// <summary>The command line outside of the hosts, as a client of <see cref="Manager"/>.</summary>
    internal CommandRunner Orch => Inside("switch").With($"'{OrchBinary.Path}' -H unix://{Lab.Socket(Manager)}");

    /// <summary>The command that imports the Swarm through the sockets of its daemons.</summary>
    internal string ImportSwarm => $"swarm import --from {Socket("host1")} --node host2={Socket("host2")} --node host3={Socket("host3")}";

    /// <param name="hosts">3 for an import on the same hosts, 6 for one into other hosts.</param>
    internal static Task<DockerLab> UpAsync(int hosts) => UpAsync(hosts, site => site.StartSwarmAsync());

    /// <summary>One host with Docker, which is in no Swarm, and with a cluster of orch.</summary>
    internal static Task<DockerLab> UpAloneAsync() => UpAsync(1, site => site.StartAloneAsync());

    private static async Task<DockerLab> UpAsync(int hosts, Func<DockerLab, Task> start)
    {
        string[] flags = ["--apart", "--no-firewall", $"--daemon-arg=--insecure-registry={Registry}"];
        var site = new DockerLab(await Unpacked.Value, await LabCluster.UpAsync(hosts, flags));
        try
        {
            site.WriteFiles();
            await start(site);
            return site;
        }
        catch
        {
            await site.DisposeAsync();
            throw;
        }
    }

    internal CommandRunner Inside(string host) => InWork(Lab.Inside(host));

    internal string Socket(string host) => $"unix://{Work.At(host)}.sock";

    internal CommandRunner Docker(string host = "host1") => Inside("switch").With($"docker -H {Socket(host)}");

    internal CommandRunner InWork(CommandRunner runner) =>
        runner.With($"env -C {Work.Path} 'PATH={SearchPath}' DOCKER_CONFIG={Work.At("client")} DOCKER_BUILDKIT=0 no_proxy=*");

    public async ValueTask DisposeAsync()
    {
        await Lab.DisposeAsync();
        Work.Dispose();
    }

    private void WriteFiles()
    {
        foreach (var file in Directory.EnumerateFiles(Checkout.At("tests/acceptance/Import/Files")))
            File.Copy(file, Work.At(Path.GetFileName(file)));
        File.WriteAllText(Work.At("password"), Password);
        var certificates = new ApiCertificates();
        certificates.Issue(Work.At("server"), "docker", [.. Lab.Hosts.Take(3).Select(Lab.Address)]);
        certificates.Issue(Work.At("tls"), "client");
    }

    private async Task StartAloneAsync()
    {
        var orch = Lab.Orch();
        await orch.RunAsync("tag busybox:latest site:1");
        await orch.RunAsync($"save --output {Work.At("images.tar")} site:1");
        await orch.RunAsync("rmi site:1");
        await StartDockerAsync(Manager);
        await JoinAsync(Lab.Orch, [Manager], 2387, 4791);
    }

    private async Task StartSwarmAsync()
    {
        // The images are removed again, so that orch gets them only by the import.
        var builder = Lab.Orch("host3");
        await Lab.MakeImageAsync("host3", "postgres");
        await builder.RunAsync("tag busybox:latest site:1");
        await builder.RunAsync($"save --output {Work.At("images.tar")} demo-postgres:15 site:1");
        await builder.RunAsync("rmi demo-postgres:15 site:1");
        await builder.RunAsync("builder prune --all --force");

        await Task.WhenAll(Hosts.Select(StartDockerAsync));
        await JoinAsync(Docker, Hosts, 2377, 4789);
        await JoinAsync(Lab.Orch, [.. Lab.Hosts.TakeLast(3)], 2387, 4791);
    }

    private async Task StartDockerAsync(string host)
    {
        // Docker 20.10 would write its key to /etc/docker.
        File.WriteAllText(Work.At($"{host}.json"), Debian == "12" ? $$"""{"deprecated-key-path": "{{Work.At(host)}}.key"}""" : "{}");
        // containerd would make /opt/containerd. With the variable, Docker asks no registry for an image that it has.
        await Inside(host).SpawnAsync($"""
            unshare --mount sh -c 'mount -t tmpfs none /opt && exec "$@"' - env DOCKER_SERVICE_PREFER_OFFLINE_IMAGE=1
            dockerd --config-file {host}.json --data-root {Work.At(host)} --bip 172.30.0.1/16 --insecure-registry {Registry}
            --host {Socket(host)} --host unix:///var/run/docker.sock --host tcp://0.0.0.0:2376 {ApiCertificates.Flags(Work.At("server"))}
            """);
        await Docker(host).EventuallyAsync("version");
        await Docker(host).RunAsync("load --quiet --input images.tar");
    }

    private async Task JoinAsync(Func<string, CommandRunner> client, string[] hosts, int port, int dataPort)
    {
        var (manager, address) = (client(hosts[0]), Lab.Endpoint(hosts[0], port));
        await manager.RunAsync($"swarm init --listen-addr 0.0.0.0:{port} --advertise-addr {address} --data-path-port {dataPort}");
        var token = await manager.RunAsync("swarm join-token --quiet worker");
        foreach (var host in hosts[1..])
            await client(host).RunAsync($"swarm join --listen-addr 0.0.0.0:{port} --token {token} {address}");
    }
}
