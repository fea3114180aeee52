using Orchestrator.Daemon.Identity;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Security;

namespace Orchestrator.Tests.Integration.Cluster;

public sealed class ExpiredCertificateTests
{
    [Fact]
    public async Task Managers_whose_certificates_have_expired_name_a_way_out_that_works()
    {
        await using var world = await ClusterWorld.StartAsync(2);
        var (first, second) = (world.Hosts[0], world.Hosts[1]);
        var past = TimeProvider.System.GetUtcNow().AddDays(-100);
        var authority = CertificateAuthority.Create(past);
        await File.WriteAllTextAsync($"{first.Root}/ca.pem", authority.CertificatePem);
        await File.WriteAllTextAsync($"{first.Root}/ca.key", authority.KeyPem);
        (await first.OrchAsync("swarm", "init", "--advertise-addr", first.Address)).Succeeded();
        (await first.OrchAsync("swarm", "ca", "--rotate", "--ca-cert", $"{first.Root}/ca.pem", "--ca-key", $"{first.Root}/ca.key"))
            .Succeeded();
        (await first.OrchAsync("config", "create", "kept", $"{first.Root}/ca.pem")).Succeeded();
        await JoinAsync();

        await Task.WhenAll(world.Hosts.Select(host => host.KillDaemonAsync()));
        foreach (var host in world.Hosts)
        {
            var identity = new NodeIdentityFile($"{host.Root}/data");
            new NodeCredentialsFile(identity.Certificates).Write(BootstrapCertificate.Issue(
                ClusterSecurity.Begin(authority, new byte[34]), identity.Read()!, CertificateAuthority.DefaultValidity, past));
        }

        await Task.WhenAll(world.Hosts.Select(host => host.StartDaemonAsync()));
        var refused = await first.OrchAsync("node", "ls");
        Assert.Contains("This node's certificate expired at ", refused.Error, StringComparison.Ordinal);
        Assert.Contains("orch swarm init --force-new-cluster", refused.Error, StringComparison.Ordinal);
        var problems = await Shell.EventuallyAsync(
            "the problem of the clock", () => first.OrchAsync("problems"),
            r => r.Output.Contains("the host's clock shows", StringComparison.Ordinal));
        Assert.DoesNotMatch("force-new-cluster|abandon|remove the node", problems.Output);

        (await first.OrchAsync("swarm", "init", "--force-new-cluster")).Succeeded();
        (await second.OrchAsync("swarm", "leave", "--force")).Succeeded();
        await JoinAsync();
        await Shell.EventuallyAsync("the state on the second manager", () => second.OrchAsync("config", "ls", "--format", "{{.Name}}"),
            r => r.Output == "kept\n");

        async Task JoinAsync()
        {
            var token = (await first.OrchAsync("swarm", "join-token", "-q", "manager")).Succeeded().Output.Trim();
            (await second.OrchAsync("swarm", "join", "--token", token, "--advertise-addr", second.Address, first.Address)).Succeeded();
        }
    }
}
