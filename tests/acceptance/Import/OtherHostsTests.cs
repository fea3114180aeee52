namespace Orchestrator.Tests.Acceptance.Import;

/// <summary>Imports one stack of a Swarm into a cluster on three other hosts.</summary>
public sealed class OtherHostsTests
{
    private const string Map = "--map host1=host4 --map host2=host5 --map host3=host6";
    private static readonly string[] Successors = ["host4", "host5", "host6"];

    [Fact]
    public async Task A_stack_goes_and_returns_through_ssh_TLS_a_context_and_plain_TCP()
    {
        await using var site = await DockerLab.UpAsync(6);
        await site.DeployAsync();
        var (orch, address, tls) = (site.Orch, site.Lab.Address("host1"), site.Work.At("tls"));

        await StartSshAsync(site);
        await orch.RefusedAsync($"swarm import --from ssh://root@{address} --stack blog --dry-run", "no node replaces host");
        await BlogGoesAndReturnsAsync(site, orch, $"ssh://root@{address}");

        await orch.RefusedAsync($"swarm import --from tcp://{address}:2376 --dry-run", "DOCKER_CERT_PATH");
        var withCertificates = site.Inside(site.Manager).With($"DOCKER_CERT_PATH={tls} '{OrchBinary.Path}'");
        await BlogGoesAndReturnsAsync(site, withCertificates, $"tcp://{address}:2376");

        await orch.RunAsync($"context create old --docker host=tcp://{address}:2376,ca={tls}/ca.pem,cert={tls}/cert.pem,key={tls}/key.pem");
        await BlogGoesAndReturnsAsync(site, orch, "old");

        foreach (var host in DockerLab.Hosts)
            await site.Inside(host).SpawnAsync($"socat -t 600 TCP-LISTEN:2375,fork,reuseaddr,backlog=64 UNIX:{host}.sock");
        await BlogGoesAndReturnsAsync(site, orch, $"tcp://{address}:2375", warning: "without TLS");
    }

    [Fact]
    public async Task A_stack_from_a_registry_with_a_password_goes_with_its_login_and_returns_while_the_new_hosts_are_off()
    {
        var registry = await ClientPrograms.DebianAsync("docker-registry", "docker-registry");
        await using var site = await DockerLab.UpAsync(6);
        await DeployWikiAsync(site, registry);
        await Wait.UntilAsync(() => ServeWikiAsync(DockerLab.Hosts));
        var (orch, import) = (site.Orch, $"{site.ImportSwarm} --stack wiki {Map}");

        await orch.ShowsAsync($"{import} --dry-run", "give --with-registry-auth");
        Assert.DoesNotContain("Copying image", await orch.RunAsync($"{import} --with-registry-auth --yes"));
        await ServeWikiAsync(Successors);

        await site.Lab.PowerOffAsync(Successors);
        await orch.RefusedAsync("swarm import --back --yes", "--discard-writes");
        await orch.RefusedAsync("swarm import --back --discard-writes --yes", "Docker runs the services again");
        await Wait.UntilAsync(() => ServeWikiAsync(DockerLab.Hosts));
        await site.Lab.PowerOnAsync(Successors);
        await orch.EventuallyAsync("node ls");
        await orch.RunAsync("swarm import --back --yes");
        Assert.Empty(await orch.RunAsync("stack ls --format {{.Name}}"));

        Task ServeWikiAsync(string[] hosts) => Task.WhenAll(hosts.Select(host => site.ServesAsync(host, 8083, "the wiki")));
    }

    /// <summary>The stack returns with a line that was written in orch. The stack shop runs on in the Swarm.</summary>
    private static async Task BlogGoesAndReturnsAsync(DockerLab site, CommandRunner orch, string from, string warning = "")
    {
        var (host, specs) = (await site.Docker().HostAsync("blog_store.1"), await site.SpecsAsync());
        var successor = Successors[Array.IndexOf(DockerLab.Hosts, host)];
        var shop = await site.InSwarmAsync("shop_web.1");
        File.WriteAllText($"{SwarmStacks.StoreFolder(site.Work.At(host))}/note", from);

        await orch.ShowsAsync($"swarm import --from {from} --stack blog {Map} --yes", warning);
        Assert.Equal("blog", await orch.RunAsync("stack ls --format {{.Name}}"));
        await site.ServesAsync("host6", 8081, "the blog");
        Assert.Equal(successor, await orch.HostAsync("blog_store.1"));
        File.AppendAllText($"{SwarmStacks.StoreFolder(site.Lab.DataRoot(successor))}/note", " and back");

        await orch.RunAsync("swarm import --back --yes");
        Assert.Equal($"{from} and back", await (await site.InSwarmAsync("blog_store.1")).RunAsync("cat /files/note"));
        Assert.Equal(specs, await site.SpecsAsync());
        await shop.RunAsync("true");
        await site.HasNoHelpersAsync();
    }

    private static async Task StartSshAsync(DockerLab site)
    {
        var (outside, work) = (site.Inside("switch"), site.Work);
        await outside.RunAsync("ssh-keygen -q -t ed25519 -N '' -f host-key");
        await outside.RunAsync("ssh-keygen -q -t ed25519 -N '' -f user-key");
        File.WriteAllText(work.At("known-hosts"), $"* {File.ReadAllText(work.At("host-key.pub"))}");
        foreach (var host in DockerLab.Hosts)
        {
            await site.Inside(host).RunAsync("mkdir -p /run/sshd");
            await site.Inside(host).RunAsync($"""
                /usr/sbin/sshd -f /dev/null -h {work.At("host-key")} -o AuthorizedKeysFile={work.At("user-key.pub")} -o StrictModes=no
                -o AuthenticationMethods=publickey -o UsePAM=yes -o 'SetEnv PATH={site.SearchPath}'
                """);
        }
    }

    private static async Task DeployWikiAsync(DockerLab site, string registry)
    {
        const string Image = $"{DockerLab.Registry}/team/wiki:1";
        var docker = site.Docker();
        var hash = await CommandRunner.Machine.RunAsync($"perl -e 'print crypt(q({DockerLab.Password}), q($2b$04$) . q(e) x 22)'");
        File.WriteAllText(site.Work.At("htpasswd"), $"ci:{hash}\n");
        await site.Inside("host1").SpawnAsync($"'{registry}' serve registry.yml");
        await docker.EventuallyAsync($"login --username ci --password '{DockerLab.Password}' {DockerLab.Registry}");
        await docker.WithInput("FROM site:1\nRUN echo the wiki >/index.html\n").RunAsync($"build --quiet --tag {Image} -");
        await docker.RunAsync($"push --quiet {Image}");
        foreach (var host in DockerLab.Hosts)
            await site.Docker(host).RunAsync($"pull --quiet {Image}"); // their daemons pull nothing for a service
        await docker.RunAsync("stack deploy --with-registry-auth --compose-file wiki.yml wiki");
    }
}
