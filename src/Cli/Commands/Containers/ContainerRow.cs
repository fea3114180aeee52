using System.Globalization;
using System.Text.Json;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Commands.Containers;

/// <summary>The table of <c>ps</c>.</summary>
internal static class ContainerRow
{
    private const int MaxCommandLength = 20;
    private const int MaxMountLength = 15;

    internal static Listing<ContainerSummary> Listing(bool noTrunc, DateTimeOffset now) => new(
        [
            new("ID", "CONTAINER ID", c => CellFormat.Id(c.Id, noTrunc)),
            new("Image", "IMAGE", c => c.Image.Length > 0 ? CellFormat.Image(c.Image, noTrunc) : "<no image>"),
            new("Command", "COMMAND", c => Command(c.Command, noTrunc)),
            new("CreatedAt", "CREATED AT", c => CellFormat.Time(DateTimeOffset.FromUnixTimeSeconds(c.Created))),
            new("RunningFor", "CREATED", c => Humanized.Ago(DateTimeOffset.FromUnixTimeSeconds(c.Created), now))
            {
                Brief = Humanized.Abbreviate,
            },
            new("State", "STATE", c => c.State.ToWireName()),
            new("Status", "STATUS", c => c.Status) { Brief = Humanized.Abbreviate, Severity = SeverityOf },
            new("Ports", "PORTS", c => Ports(c.Ports)),
            new("Names", "NAMES", c => string.Join(',', c.Names.Select(n => n.TrimStart('/')).Where(n => noTrunc || !n.Contains('/')))),
            new("Labels", "LABELS", c => CellFormat.Labels(c.Labels)),
            new("Mounts", "MOUNTS",
                c => string.Join(',', c.Mounts.Select(m => TruncateMount(string.IsNullOrEmpty(m.Name) ? m.Source : m.Name, noTrunc)))),
            new("LocalVolumes", "LOCAL VOLUMES", c => c.Mounts.Count(m => m.Driver == "local").ToString(CultureInfo.InvariantCulture)),
            new("Networks", "NETWORKS", c => string.Join(',', (c.NetworkSettings.Networks?.Keys ?? []).Order(StringComparer.Ordinal))),
            new("Size", "SIZE",
                c => c.SizeRootFs is > 0 and var root
                    ? $"{Humanized.Size(c.SizeRw ?? 0)} (virtual {Humanized.Size(root)})"
                    : Humanized.Size(c.SizeRw ?? 0)),
        ],
        ["ID", "Image", "Command", "RunningFor", "Status", "Ports", "Names"])
    {
        Terminal = new() { Optional = ["Command", "RunningFor", "Image", "ID", "Ports"] },
    };

    private static Severity SeverityOf(ContainerSummary container) => container.State switch
    {
        ContainerRunState.Running when container.Status.EndsWith("(Frozen)", StringComparison.Ordinal) => Severity.Bad,
        ContainerRunState.Running when container.Status.EndsWith("(unhealthy)", StringComparison.Ordinal) => Severity.Bad,
        ContainerRunState.Running => container.Status.EndsWith("starting)", StringComparison.Ordinal) ? Severity.Busy : Severity.Good,
        ContainerRunState.Exited => container.Status.StartsWith("Exited (0)", StringComparison.Ordinal) ? Severity.Faint : Severity.Bad,
        _ => Severity.Busy,
    };

    private static string TruncateMount(string mount, bool noTrunc) =>
        noTrunc || mount.Length <= MaxMountLength ? mount : mount[..(MaxMountLength - 1)] + "…";

    private static string Command(string command, bool noTrunc)
    {
        var shown = !noTrunc && command.Length > MaxCommandLength ? command[..(MaxCommandLength - 1)] + "…" : command;
        return $"\"{JsonEncodedText.Encode(shown, System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping)}\"";
    }

    internal static string Ports(IReadOnlyList<PortSummary> ports) => string.Join(", ", ports
        .OrderBy(p => p.PrivatePort).ThenBy(p => p.Type, StringComparer.Ordinal).ThenBy(p => p.Ip, StringComparer.Ordinal)
        .Select(p => p.PublicPort is > 0
            ? $"{(p.Ip is { } ip && ip.Contains(':') ? $"[{ip}]" : p.Ip ?? "0.0.0.0")}:{p.PublicPort}->{p.PrivatePort}/{p.Type}"
            : $"{p.PrivatePort}/{p.Type}"));
}
