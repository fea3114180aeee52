using System.Globalization;
using System.Security.Cryptography;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Validation;
using Orchestrator.Worker.Engine.Containers.Plan;

namespace Orchestrator.Worker.Engine.Containers.Forwarding;

/// <summary>The receiver to which a container's log is sent, in addition to the copy on its host, and the format.</summary>
internal sealed record LogDestination(LogAddress Address, LogEncoder Encoder)
{
    private const string DefaultTag = "{{.ID}}";

    private static readonly LogAddress LocalSyslog = new("unixgram", "", 0, "/dev/log");
    private static readonly LogAddress Journal = new("unixgram", "", 0, "/run/systemd/journal/socket");

    /// <summary>Null: the lines are not encrypted.</summary>
    public LogTls? Tls { get; init; }

    /// <summary>The delays between attempts to send a line.</summary>
    public Backoff Retries { get; init; } = new() { First = TimeSpan.FromMilliseconds(250), Max = TimeSpan.FromSeconds(10) };

    /// <summary>The number of retries before a line is dropped; null: no limit.</summary>
    public int? MaxRetries { get; init; }

    public LogTimeouts Timeouts { get; init; } = new();

    /// <summary>Whether a container may start before the receiver's socket on this host exists.</summary>
    public bool AllowsMissingSocket { get; init; }

    /// <summary>Null for a log that stays on its host.</summary>
    /// <param name="container">The container, whose log options have been checked.</param>
    internal static LogDestination? For(StoredContainer container, string hostname, TimeZoneInfo zone)
    {
        var log = container.HostConfig.LogConfig ?? new LogConfig();
        var tag = LogTag.Expand(log.Config.GetValueOrDefault("tag", "") is { Length: > 0 } given ? given : DefaultTag, container);
        return log.Type switch
        {
            LogOptions.Syslog => Syslog(log.Config, tag, hostname, zone),
            LogOptions.Gelf => Gelf(container, log, tag, hostname),
            LogOptions.Journald => new LogDestination(Journal, new JournaldEncoder
            {
                Epoch = Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(32)),
                Fields = JournalFields(container, log, tag),
            }),
            LogOptions.Fluentd => FluentdDestination.Create(container, log, tag),
            _ => null,
        };
    }

    private static LogDestination Syslog(IReadOnlyDictionary<string, string> options, string tag, string hostname, TimeZoneInfo zone)
    {
        var address = options.GetValueOrDefault("syslog-address", "") is { Length: > 0 } given
            ? LogAddress.Syslog(given, out _)!
            : LocalSyslog;
        var messages = new SyslogEncoder
        {
            Facility = RemoteLogOptions.Facility(options.GetValueOrDefault("syslog-facility", ""))
                ?? throw new System.Diagnostics.UnreachableException(),
            Format = options.GetValueOrDefault("syslog-format", ""),
            Hostname = hostname,
            Tag = tag,
            ProcessId = Environment.ProcessId,
            Zone = zone,
        };
        return new LogDestination(address, messages) { Tls = address.Scheme == LogAddress.Tls ? LogTls.FromOptions(options) : null };
    }

    private static LogDestination Gelf(StoredContainer container, LogConfig log, string tag, string hostname)
    {
        var address = LogAddress.Gelf(log.Config["gelf-address"], out _)!;
        var fields = new SortedDictionary<string, string>(StringComparer.Ordinal)
        {
            ["_command"] = LogTag.Expand("{{.Command}}", container),
            ["_container_id"] = container.Id,
            ["_container_name"] = container.Name,
            ["_created"] = container.Created.UtcDateTime.ToString("yyyy-MM-ddTHH:mm:ss.FFFFFFFZ", CultureInfo.InvariantCulture),
            ["_image_id"] = container.ImageId,
            ["_image_name"] = container.Config.Image,
            ["_tag"] = tag,
        };
        foreach (var (name, value) in LogPlan.Descriptions(log, container))
            fields[name.StartsWith('_') ? name : "_" + name] = value;
        var messages = new GelfEncoder
        {
            Hostname = hostname,
            Fields = fields,
            Compression = address.Scheme == "tcp" ? null : log.Config.GetValueOrDefault("gelf-compression-type", "gzip"),
            Level = Number(log, "gelf-compression-level") ?? 1,
            NewId = static () => RandomNumberGenerator.GetBytes(8),
        };
        var destination = new LogDestination(address, messages) { MaxRetries = Number(log, "gelf-tcp-max-reconnect") };
        return Number(log, "gelf-tcp-reconnect-delay") is { } seconds
            ? destination with
            {
                Retries = new Backoff
                {
                    First = TimeSpan.FromMilliseconds(Math.Max(1, seconds * 1000L)), Factor = 1, Max = TimeSpan.FromDays(1),
                },
            }
            : destination;
    }

    private static Dictionary<string, string> JournalFields(StoredContainer container, LogConfig log, string tag)
    {
        var fields = new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["CONTAINER_ID"] = container.Id[..12],
            ["CONTAINER_ID_FULL"] = container.Id,
            ["CONTAINER_NAME"] = container.Name,
            ["CONTAINER_TAG"] = tag,
            ["IMAGE_NAME"] = container.Config.Image,
            ["SYSLOG_IDENTIFIER"] = tag,
        };
        foreach (var (name, value) in LogPlan.Descriptions(log, container))
        {
            if (JournaldEncoder.FieldName(name) is { Length: > 0 } field)
                fields[field] = value;
        }

        return fields;
    }

    private static int? Number(LogConfig log, string option) =>
        log.Config.TryGetValue(option, out var text) ? int.Parse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture) : null;
}
