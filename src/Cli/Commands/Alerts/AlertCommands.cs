using System.CommandLine;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Alerts;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Cli.Commands.Alerts;

/// <summary><c>orch alert …</c></summary>
internal static class AlertCommands
{
    private const string Route = "/orch/alerts";

    internal static Command Create(Shell shell) =>
        Flags.Group(
            "alert", "List and test alerts. To set them up: 'orch swarm update --notify URL'", List(shell), Receivers(shell), Test(shell));

    /// <summary>Has the manager send a test message, and returns the result for each receiver.</summary>
    internal static async Task<IReadOnlyList<ReceiverStatus>> TestAsync(Invocation call, CancellationToken stop) =>
        await call.Client.SendRawAsync(HttpMethod.Post, $"{Route}/test", null, json => ModelJson.Read<AlertOverview>(json).Receivers, stop);

    internal static string Describe(ReceiverStatus result)
    {
        var target = result.MailTo is { } recipient ? $"{recipient} through {result.Host}" : result.Host;
        return ControlCharacters.Escape(result switch
        {
            { Error: { } error } => $"Test message not sent to {target}: {error}",
            { Reply: { Length: > 0 } reply } => $"Test message sent to {target}: {reply}",
            _ => $"Test message sent to {target}.",
        });
    }

    private static Command List(Shell shell)
    {
        var format = Flags.Format();
        return new Command("ls", "List the alerts that are firing").Also("list").WithAction(shell, [format], async (call, stop) =>
        {
            var overview = await call.Client.GetAsync<AlertOverview>(Route, stop);
            if (overview.Receivers.Count == 0)
            {
                throw new CommandException(
                    "the cluster tracks alerts only if it has a receiver: add one with 'orch swarm update --notify URL', "
                    + "or run 'orch problems'");
            }

            var listing = new Listing<Alert>(
                [
                    new("Key", "KEY", alert => alert.Key),
                    new("Code", "CODE", alert => alert.Code ?? ""),
                    new("Name", "NAME", alert => alert.Name),
                    new("Severity", "SEVERITY", alert => alert.Severity) { Severity = a => a.IsCritical ? Severity.Bad : Severity.Busy },
                    new("Since", "SINCE", alert => Humanized.Ago(alert.Since, call.Now)) { Brief = Humanized.Abbreviate },
                    new("Summary", "ALERT", alert => alert.Summary),
                    new("Reason", "REASON", alert => alert.Reason),
                ],
                ["Severity", "Since", "Summary", "Reason"]) { Terminal = new() { Errors = ["Reason"] } };
            await call.WriteAsync(listing, overview.Alerts, call.FormatOf(null, format));
            return 0;
        });
    }

    private static Command Receivers(Shell shell)
    {
        var format = Flags.Format();
        return new Command("receivers", "List the alert receivers and their pending notifications")
            .WithAction(shell, [format], async (call, stop) =>
        {
            var listing = new Listing<ReceiverStatus>(
                [
                    new("Host", "HOST", receiver => receiver.Host),
                    new("Format", "FORMAT", receiver => receiver.MailTo is null ? receiver.Format.ToWireName() : "mail")
                    {
                        InTable = receiver => receiver.MailTo is { } recipient ? $"mail to {recipient}" : receiver.Format.ToWireName(),
                    },
                    new("MailTo", "MAIL TO", receiver => receiver.MailTo ?? ""),
                    new("Pending", "PENDING", receiver => $"{receiver.Pending}"),
                    new("Error", "ERROR", receiver => receiver.Error ?? ""),
                ],
                ["Host", "Format", "Pending", "Error"]);
            await call.WriteAsync(listing, (await call.Client.GetAsync<AlertOverview>(Route, stop)).Receivers, call.FormatOf(null, format));
            return 0;
        });
    }

    private static Command Test(Shell shell) =>
        new Command("test", "Send a test message to every receiver").WithAction(shell, [], async (call, stop) =>
        {
            var results = await TestAsync(call, stop);
            foreach (var result in results)
                await (result.Error is null ? shell.Out : shell.Error).WriteLineAsync(Describe(result));
            return results.Any(result => result.Error is not null) ? 1 : 0;
        });
}
