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
    public void An_unknown_format_is_refused_without_the_URL() => Assert.Equal(
        "--notify: unknown format 'teams': use json, slack, discord or ntfy",
        Assert.Throws<CommandException>(() => NotifyFlags.ParseReceiver("teams=https://chat.example/key")).Message);
}
