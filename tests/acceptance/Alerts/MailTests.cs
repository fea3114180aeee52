using Orchestrator.Tests.Acceptance.Volumes;

namespace Orchestrator.Tests.Acceptance.Alerts;

/// <summary>The mails of a cluster to Debian's Exim, which runs outside of the cluster.</summary>
public sealed class MailTests
{
    private const string Server = "192.168.200.1";
    private const string Account = $"orch@example.test@{Server}?from=orch@example.test&secret=smtp&to=";

    [Fact]
    public async Task A_failover_arrives_by_mail_after_the_server_has_refused_its_login()
    {
        var exim = await ClientPrograms.DebianAsync("exim4-daemon-light", "exim4", "usr/sbin");
        await using var volumes = await VolumeLab.UpAsync("orch.copies=1", "orch.every=2s", "orch.failover.after=10s");
        var (lab, orch, folder) = (volumes.Hosts, volumes.Hosts.Orch(), Path.Combine(volumes.Hosts.Root, "mail"));
        await lab.Inside("switch").SpawnAsync($"{Checkout.At("tests/acceptance/Alerts/mail-server")} {exim} {folder} {Server}");
        await orch.WithInput("open sesame\n").RunAsync("secret create smtp -");
        await orch.EventuallyAsync($"swarm update --notify smtp://{Account}ops@example.test", "its certificate is not trusted");

        await new CommandRunner([.. lab.Command("restart", "host1")]).WithVariable("SSL_CERT_FILE", $"{folder}/ca.crt").RunAsync("");
        await orch.EventuallyAsync(
            $"swarm update --notify smtps://{Account}gone@example.test,ops@example.test",
            "not sent to gone@example.test through \\S+: it replies \"550 .*Test message sent to ops@example.test through \\S+: OK id=");
        await orch.RunAsync($"swarm update --notify smtp://{Account}ops@example.test --notify-after 2s --notify-name größe");

        await orch.WithInput("wrong").RunAsync("secret update smtp -");
        var (host, _) = await volumes.RunningAsync();
        await volumes.CopiedAsync();
        await lab.PowerOffAsync(host);
        await volumes.RunningAsync(epoch: 2);
        await orch.EventuallyAsync("alert receivers", "it refuses the login .*535.*orch secret update smtp -");
        await orch.WithInput("open sesame").RunAsync("secret update smtp -");

        var inbox = await CommandRunner.Machine.EventuallyAsync($"cat {folder}/inbox", $"node {host} .* the writes .* in volume data");
        TestContext.Current.TestOutputHelper!.WriteLine(inbox);
        Assert.Matches(@"with esmtpsa +\(TLS", inbox[inbox.LastIndexOf("Received:", StringComparison.Ordinal)..]);
    }
}
