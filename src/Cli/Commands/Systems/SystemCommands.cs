using System.CommandLine;
using System.Globalization;
using System.Text.Json;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Logs;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Templates;

namespace Orchestrator.Cli.Commands.Systems;

/// <summary><c>orch version</c>, <c>info</c> and <c>events</c>.</summary>
internal static class SystemCommands
{
    /// <summary>The Engine API that this client speaks.</summary>
    private const string ApiVersion = "1.50";

    /// <summary>As Go names it.</summary>
    private static string ClientOs => OperatingSystem.IsWindows() ? "windows" : OperatingSystem.IsMacOS() ? "darwin" : HostPlatform.Os;

    internal static Command Create(Shell shell) => Flags.Group("system", "Show and free disk space, and check this machine",
    [
        DiskUsage.Create(shell), SystemPrune.Create(shell), Info(shell), Events(shell), CertificatesCommand.Create(shell),
        ManualCommand.Create(shell), DialCommand.Create(shell), .. HostCommandNames.CreateGroup("system", shell),
    ]);

    internal static Command Version(Shell shell)
    {
        var format = Flags.Text("--format", Flags.FormatWords, "string", "-f");
        return new Command("version", "Show the orch version information").WithAction(shell, [format], async (call, stop) =>
        {
            JsonElement? server = null;
            EngineUnreachableException? unreachable = null;
            try
            {
                server = await call.Client.GetJsonAsync("/version", stop);
            }
            catch (EngineUnreachableException e)
            {
                unreachable = e;
            }
            if (call.Get(format) is { Length: > 0 } template)
                await shell.Out.WriteLineAsync(Template.Parse(template == "json" ? "{{json .}}" : template).Render(Both(server)));
            else
                await shell.Out.WriteAsync(Words(server));
            if (unreachable is null)
                return 0;
            await shell.Out.FlushAsync(stop);
            throw unreachable;
        });
    }

    private static string Words(JsonElement? server)
    {
        var text = $"""
            Client: orch
             Version:           {Release.Version}
             API version:       {ApiVersion}
             OS/Arch:           {ClientOs}/{HostPlatform.Architecture}

            """;
        if (server is not { } s)
            return text;
        return text + $"""

            Server: orch
             Engine:
              Version:          {s.Text("Version")}
              API version:      {s.Text("ApiVersion")} (minimum version {s.Text("MinAPIVersion")})
              OS/Arch:          {s.Text("Os")}/{s.Text("Arch")}
              Kernel version:   {s.Text("KernelVersion")}

            """;
    }

    private static JsonElement Both(JsonElement? server)
    {
        using var stream = new MemoryStream();
        using (var writer = new Utf8JsonWriter(stream))
        {
            writer.WriteStartObject();
            writer.WriteStartObject("Client");
            writer.WriteString("Version", Release.Version);
            writer.WriteString("ApiVersion", ApiVersion);
            writer.WriteString("Os", ClientOs);
            writer.WriteString("Arch", HostPlatform.Architecture);
            writer.WriteEndObject();
            writer.WritePropertyName("Server");
            if (server is { } s)
                s.WriteTo(writer);
            else
                writer.WriteNullValue();
            writer.WriteEndObject();
        }
        using var json = JsonDocument.Parse(stream.ToArray());
        return json.RootElement.Clone();
    }

    internal static Command Info(Shell shell)
    {
        var format = Flags.Text("--format", Flags.FormatWords, "string", "-f");
        return new Command("info", "Display system-wide information").WithAction(shell, [format], async (call, stop) =>
        {
            if (call.Get(format) is { Length: > 0 } template)
            {
                await shell.Out.Raw.WriteLineAsync(Template.Parse(template == "json" ? "{{json .}}" : template)
                    .Render(TypedJson.From<InfoReply>(await call.Client.GetJsonAsync("/info", stop)), shell.TemplateEscape));
                return 0;
            }
            var info = EscapedJson.Read<InfoReply>(await call.Client.GetJsonAsync("/info", stop));
            await shell.Out.WriteAsync(InfoText.Write(info, call.Client.Address));
            await call.WarnAsync(info.Warnings);
            if (shell.ErrorIsTerminal && info.Swarm.Cluster is { Spec.Backup: null } && await LacksBackupFolderAsync(call, stop))
                await call.WarnAsync(
                    ["WARNING: this manager makes no backups of the swarm. See --backup-to in: orch help swarm update"]);
            return 0;
        });
    }

    /// <summary>Whether the daemon runs without <c>--backup-to</c>; false if it does not say.</summary>
    private static async Task<bool> LacksBackupFolderAsync(Invocation call, CancellationToken stop)
    {
        try
        {
            return (await call.Client.GetAsync<HealthReply>("/orch/health", stop)).Backups is null;
        }
        catch (EngineException)
        {
            return false; // a manager without a leader refuses, and the lines above show that
        }
    }

    internal static Command Events(Shell shell)
    {
        var filter = Flags.Filter();
        var format = Flags.Format();
        var since = Flags.Text("--since", "Show all events created since timestamp");
        var until = Flags.Text("--until", "Stream events until this timestamp");
        var audit = Flags.Switch(
            "--audit", "Show the audit log: changes, execs, copies and denied requests, with user and address");
        var follow = Flags.Switch("--follow", "With --audit: keep showing new records");
        return new Command("events", "Get real time events from the daemon")
            .WithAction(shell, [filter, format, since, until, audit, follow], async (call, stop) =>
        {
            var text = call.Get(format);
            var template = text is null or "" ? null : Template.Parse(text == "json" ? "{{json .}}" : text);
            var path = EngineClient.Query(
                call.Get(audit) ? "/orch/audit" : "/events",
                ("since", TimeFlag.Unix(call.Get(since), call.Now)),
                ("until", TimeFlag.Unix(call.Get(until), call.Now)),
                ("follow", call.Get(follow) ? "1" : null),
                ("filters", EngineClient.Filters(Flags.Filters(call.Get(filter)))));
            using var response = await call.Client.OpenAsync(HttpMethod.Get, path, null, stop);
            await using var stream = await response.Content.ReadAsStreamAsync(stop);
            await foreach (var line in JsonStreamReader.ReadAsync(stream, stop))
            {
                await shell.Out.Raw.WriteLineAsync(template is null
                    ? Words(ModelJson.Type<EventMessage>().Read(line) ?? new EventMessage())
                    : template.Render(TypedJson.From<EventMessage>(line), shell.TemplateEscape));
                await shell.Out.FlushAsync(stop);
            }
            return 0;
        });
    }

    private static string Words(EventMessage e)
    {
        var ticks = e.TimeNano / TimeSpan.NanosecondsPerTick;
        var time = (ticks > 0 ? DateTimeOffset.UnixEpoch.AddTicks(ticks) : DateTimeOffset.FromUnixTimeSeconds(e.Time)).ToLocalTime();
        var nanoseconds = e.TimeNano % 1_000_000_000;
        return string.Create(
            CultureInfo.InvariantCulture, $"{time:yyyy-MM-dd'T'HH:mm:ss}.{nanoseconds:D9}{time:zzz} {EventText.Describe(e)}");
    }
}
