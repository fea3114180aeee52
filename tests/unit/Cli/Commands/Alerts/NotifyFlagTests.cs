using Orchestrator.Cli.Commands;
using Orchestrator.Cli.Commands.Alerts;
using Orchestrator.Shared.Model.Alerts;

namespace Orchestrator.Tests.Unit.Cli.Commands.Alerts;

public sealed class NotifyFlagTests
{
    [Theory]
    [InlineData("", "https://hooks.slack.com/services/T/B/x", WebhookFormat.Slack)]
    [InlineData("", "https://canary.discord.com/api/webhooks/1/x", WebhookFormat.Discord)]
    [InlineData("", "https://ntfy.example/ops?auth=x", WebhookFormat.Ntfy)]
    [InlineData("", "https://hooks.slack.com.example/x?a=b", WebhookFormat.Json)]
    [InlineData("slack=", "https://chat.example/hooks/x?a=b", WebhookFormat.Slack)]
    [InlineData("json=", "https://ntfy.example/ops", WebhookFormat.Json)]
    public void The_prefix_or_else_the_host_decides_the_format(string prefix, string url, WebhookFormat format) =>
        Assert.Equal(new() { Url = url, Format = format }, NotifyFlags.ParseReceiver(prefix + url));

    [Fact]
    public void Each_recipient_of_a_mail_URL_is_a_receiver() => Assert.Equal(
        ["a@x", "b@x", "c@x"],
        NotifyFlags.ParseReceivers("smtp://mail.example?to=a@x,b@x&from=orch@x&to=c@x").Select(receiver => receiver.Mail!.To));

    [Fact]
    public void A_wrong_address_is_refused_in_the_words_of_the_flag() => Assert.StartsWith(
        "--notify: to= needs an address",
        Assert.Throws<CommandException>(() => NotifyFlags.ParseReceivers("smtp://mail.example?from=orch@x&to=ops").ToList()).Message,
        StringComparison.Ordinal);

    [Fact]
    public void An_unknown_format_is_refused_without_the_URL() => Assert.Equal(
        "--notify: unknown format 'teams': use json, slack, discord or ntfy",
        Assert.Throws<CommandException>(() => NotifyFlags.ParseReceiver("teams=https://chat.example/key")).Message);
}
