using System.CommandLine;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Alerts;
using Orchestrator.Shared.Validation;

namespace Orchestrator.Cli.Commands.Alerts;

/// <summary>The flags of <c>swarm update</c> for notifications. A flag that is absent changes nothing.</summary>
internal sealed class NotifyFlags
{
    private const string Off = "none";

    private readonly Option<string[]> urls = Flags.List(
        "--notify",
        "Send alerts to these webhooks, as json, slack, discord or ntfy, or by email to "
        + $"'smtp://USER@HOST?from=ADDRESS&to=ADDRESS&secret=NAME' ({Off}: disable)",
        "[format=]url");
    private readonly Option<string?> after = Flags.Text(
        "--notify-after", "How long a problem must last before its alert fires (default 30s)", "duration");
    private readonly Option<string?> name = Flags.Text("--notify-name", "Name of the cluster in notifications (default orch)");
    private readonly Option<string?> heartbeat = Flags.Text(
        "--notify-heartbeat", $"Ping this monitoring URL every minute, and URL/fail while an alert is firing ({Off}: disable)", "url");
    private readonly Option<string?> outdated = Flags.Text(
        "--notify-outdated", "Check daily whether a service's tag points to a newer image, and send a notification (daily, off)");

    internal IEnumerable<Option> All => [urls, after, name, heartbeat, outdated];

    /// <summary>Without a format, the URL's host decides. No message repeats the URL, because it is a credential.</summary>
    internal static WebhookReceiver ParseReceiver(string text)
    {
        if (text.Split('=', 2) is [var word, var rest] && word.All(char.IsAsciiLetter))
        {
            return Enum.TryParse<WebhookFormat>(word, ignoreCase: true, out var named)
                ? new() { Url = rest, Format = named }
                : throw new CommandException($"--notify: unknown format '{word}': use json, slack, discord or ntfy");
        }

        var format = (Uri.TryCreate(text, UriKind.Absolute, out var url) ? url.Host.Split('.') : []) switch
        {
            ["hooks", "slack", "com"] => WebhookFormat.Slack,
            [.., "discord" or "discordapp", "com"] => WebhookFormat.Discord,
            ["ntfy", ..] => WebhookFormat.Ntfy,
            _ => WebhookFormat.Json,
        };
        return new() { Url = text, Format = format };
    }

    /// <summary>Each recipient of a mail URL is a receiver of its own.</summary>
    internal static IEnumerable<WebhookReceiver> ParseReceivers(string text) =>
        (MailUrl.HasScheme(text) ? MailUrl.SplitRecipients(text) : [text]).Select(ParseReceiver).Select(receiver =>
            NotificationValidation.CheckReceiver(receiver.Url) is { } problem
                ? throw new CommandException($"--notify: {problem}")
                : receiver);

    internal SwarmSpec Apply(Invocation call, SwarmSpec spec)
    {
        if (FlagValues.OneOf(call, outdated, "daily", "off") is { } choice)
        {
            if (choice == "daily" && !call.Has(urls) && spec.Notifications is not { Receivers.Count: > 0 })
                throw new CommandException("--notify-outdated needs an alert receiver: add one with --notify URL");
            spec = spec with { Orchestration = spec.Orchestration with { ChecksImages = choice == "daily" } };
        }

        if (!All.Except([outdated]).Any(call.Has))
            return spec;
        var monitor = call.Get(heartbeat) switch
        {
            null => null,
            Off => new WebhookReceiver { Url = "" },
            var url => new WebhookReceiver { Url = url },
        };
        if (call.Get(urls) is [Off])
            return spec with { Notifications = new() { Heartbeat = monitor } };
        var old = spec.Notifications ?? new();
        var config = new NotificationConfig
        {
            Receivers = call.Has(urls) ? [.. call.Get(urls)!.SelectMany(ParseReceivers)] : old.Receivers,
            After = FlagValues.Parse(call, after, Compose.Values.GoDurations.Parse) switch
            {
                { Ticks: 0 } => throw new CommandException("--notify-after must be from 1s to 1h"),
                var given => given ?? old.After,
            },
            ClusterName = call.Get(name) ?? old.ClusterName,
            Heartbeat = monitor ?? old.Heartbeat,
        };
        return config is { Receivers.Count: 0, Heartbeat: null }
            ? throw new CommandException("the cluster has no alert receiver: add one with --notify URL")
            : spec with { Notifications = config };
    }

    /// <summary>Tests new receivers. One that fails stays set: it may be a service that has yet to be deployed.</summary>
    internal async Task TestAsync(Invocation call, CancellationToken stop)
    {
        var addsMonitor = call.Get(heartbeat) is not (null or Off);
        if (!addsMonitor && (!call.Has(urls) || call.Get(urls) is [Off]))
            return;
        foreach (var result in await AlertCommands.TestAsync(call, stop))
            await call.Shell.Error.WriteLineAsync((result.Error is null ? "" : "WARNING: ") + AlertCommands.Describe(result));
    }
}
