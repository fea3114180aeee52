using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Simulation.Alerts;

public sealed class MailTests
{
    [Theory]
    [InlineData("it cannot be reached")]
    [InlineData("it replies \"554 no\"")]
    public void A_mail_server_that_fails_is_a_condition_and_gets_every_alert_later_also_from_another_leader(string failure)
    {
        var lab = new AlertLab { MailFailure = failure };
        var swarm = lab.State.Swarm!;
        var spec = swarm.Spec with { Notifications = new() { Receivers = [new() { Url = "smtp://mail.example?from=a@b&to=c@d" }] } };
        lab.Do(new UpdateSwarm(swarm.Version.Index, spec) { At = lab.Now });
        lab.SetNode(4, NodeState.Down);
        lab.RunFor(600);
        Assert.Equal(
            $"the receiver of alerts at mail.example has not taken a notification, because {failure}; it is tried again",
            Assert.Single(lab.Conditions));

        lab.ChangeLeader();
        lab.RunFor(10);
        lab.SetNode(4, NodeState.Ready);
        lab.RunFor(600);
        lab.MailFailure = null;
        lab.RunFor(120);
        Assert.Equal(["[orch] Warning: node host-4 is down", "[orch] Resolved: node host-4 is down"], lab.Mails.Select(m => m.Subject));
        Assert.Empty(lab.Conditions);
    }
}
