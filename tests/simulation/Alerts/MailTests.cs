using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Webhooks;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Simulation.Alerts;

public sealed class MailTests
{
    [Theory]
    [InlineData("it cannot be reached")]
    [InlineData("it replies \"554 no\"")]
    public void A_mail_server_that_fails_is_a_condition_and_gets_every_alert_later_also_from_another_leader(string failure)
    {
        var lab = new AlertLab { RefuseMail = _ => new(failure) };
        Notify(lab, "smtp://mail.example?from=a@b&to=c@d");
        lab.SetNode(4, NodeState.Down);
        lab.RunFor(600);
        Assert.Equal(
            $"the receiver of alerts at mail.example has not taken a notification, because {failure}; it is tried again",
            Assert.Single(lab.Conditions));

        lab.ChangeLeader();
        lab.RunFor(10);
        lab.SetNode(4, NodeState.Ready);
        lab.RunFor(600);
        lab.RefuseMail = _ => null;
        lab.RunFor(120);
        Assert.Equal(["[orch] Warning: node host-4 is down", "[orch] Resolved: node host-4 is down"], lab.Mails.Select(m => m.Subject));
        Assert.Empty(lab.Conditions);
    }

    [Fact]
    public void A_refused_mail_is_sent_once_and_holds_back_no_other()
    {
        var lab = new AlertLab { RefuseMail = _ => new("it replies \"554 spam\"", MailFault.Message) };
        Notify(lab, "smtp://mail.example?from=a@b&to=c@d");
        lab.SetNode(4, NodeState.Down);
        lab.RunFor(600);
        Assert.EndsWith("554 spam\"; that notification is dropped", Assert.Single(lab.Conditions), StringComparison.Ordinal);
        Assert.Single(lab.Attempts);

        lab.RefuseMail = mail => mail.Subject.Contains("Warning", StringComparison.Ordinal) ? new("spam", MailFault.Message) : null;
        lab.SetNode(4, NodeState.Ready);
        lab.RunFor(600);
        Assert.Equal("[orch] Resolved: node host-4 is down", Assert.Single(lab.Mails).Subject);
        Assert.Empty(lab.Conditions);
    }

    [Fact]
    public void A_refused_login_is_repeated_seldom_and_a_new_password_counts_within_a_minute()
    {
        var lab = new AlertLab { RefuseMail = mail => mail.Password == "new" ? null : new("it refuses the login", MailFault.Login) };
        lab.Do(new CreateSecret("secret-1", new() { Name = "smtp", Data = [.. "old"u8] }) { At = lab.Now });
        Notify(lab, "smtp://ann@mail.example?from=a@b&to=c@d&secret=smtp");
        lab.SetNode(4, NodeState.Down);
        lab.RunFor(4800);
        Assert.Equal([5, 10, 20, 30], lab.Attempts.Zip(lab.Attempts.Skip(1), (before, after) => (int)(after - before).TotalMinutes));
        Assert.Contains("it refuses the login", Assert.Single(lab.Conditions), StringComparison.Ordinal);

        lab.Password = [.. "new"u8];
        lab.RunFor(61);
        Assert.Single(lab.Mails);
    }

    private static void Notify(AlertLab lab, string url)
    {
        var swarm = lab.State.Swarm!;
        var spec = swarm.Spec with { Notifications = new() { Receivers = [new() { Url = url }] } };
        lab.Do(new UpdateSwarm(swarm.Version.Index, spec) { At = lab.Now });
    }
}
