using System.Collections.Immutable;
using System.Globalization;
using System.Text.RegularExpressions;
using Orchestrator.Runtime;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Validation;

namespace Orchestrator.Worker.Engine.Containers.Plan;

/// <summary>Decides where and how a container's output is stored. <see cref="LogOptions"/> checks the driver and its options.</summary>
internal static class LogPlan
{
    internal const string Driver = LogOptions.JsonFile;

    private const string Where = "HostConfig.LogConfig";
    private const long LocalSize = 20L << 20;
    private const int LocalFiles = 5;
    private const long DefaultBuffer = 1L << 20;

    internal static void Check(LogConfig? log, List<Problem> problems)
    {
        if (log is not null)
            problems.AddRange(LogOptions.Check(log.Type, log.Config).Select(p => new Problem(Where, p)));
    }

    /// <summary>
    /// Fills in the daemon's driver if the request names none. As in Docker, a container with that driver also gets each of the daemon's
    /// options that it does not set, so that a tag alone does not lift the size limit. It gets none if they contradict its own.
    /// </summary>
    internal static HostConfig Fill(HostConfig host, LogConfig standard)
    {
        if (host.LogConfig is null or { Type.Length: 0, Config.Count: 0 })
            return host with { LogConfig = standard };
        var own = host.LogConfig;
        if (own.Type.Length > 0 && own.Type != standard.Type)
            return host;
        var merged = standard.Config.Where(o => !own.Config.ContainsKey(o.Key)).Concat(own.Config).ToDictionary(StringComparer.Ordinal);
        var fits = LogOptions.Check(standard.Type, merged).Count == 0;
        return host with { LogConfig = fits ? standard with { Config = merged } : own with { Type = standard.Type } };
    }

    /// <summary>
    /// The log's path as inspect shows it. It is empty except for json-file, the only format that is meant for other programs.
    /// </summary>
    internal static string ShownPath(ContainerDirectory directory, StoredContainer container) =>
        TargetFor(directory, container).Format == LogFormat.Json ? directory.Log : "";

    internal static LogTarget TargetFor(ContainerDirectory directory, StoredContainer container)
    {
        var log = container.HostConfig.LogConfig ?? new LogConfig();
        var target = log.Type switch
        {
            var remote when RemoteLogOptions.IsRemote(remote) => new LogTarget
            {
                Path = directory.LocalLog,
                Format = LogFormat.Compact,
                MaxSizeBytes = SizeOf(log, "cache-max-size") ?? LocalSize,
                MaxFiles = FilesOf(log, "cache-max-file") ?? LocalFiles,
                Compress = (Flag(log, "cache-compress") ?? true) && (FilesOf(log, "cache-max-file") ?? LocalFiles) > 1,
            },
            LogOptions.Local => new LogTarget
            {
                Path = directory.LocalLog,
                Format = LogFormat.Compact,
                MaxSizeBytes = SizeOf(log, "max-size") ?? LocalSize,
                MaxFiles = FilesOf(log) ?? LocalFiles,
                Compress = (Flag(log, "compress") ?? true) && (FilesOf(log) ?? LocalFiles) > 1,
            },
            LogOptions.None => new LogTarget { Path = directory.Log, Format = LogFormat.None },
            _ => new LogTarget
            {
                Path = directory.Log,
                MaxSizeBytes = log.Config.TryGetValue("max-size", out var size) && size != "-1" ? LogOptions.Size(size) : null,
                MaxFiles = FilesOf(log) ?? 1,
                Compress = Flag(log, "compress") ?? false,
                Attributes = Attributes(log, container),
            },
        };
        return log.Config.GetValueOrDefault("mode") == "non-blocking"
            ? target with { BufferBytes = SizeOf(log, "max-buffer-size") ?? DefaultBuffer }
            : target;
    }

    private static ImmutableDictionary<string, string> Attributes(LogConfig log, StoredContainer container)
    {
        var noted = Descriptions(log, container);
        return log.Config.TryGetValue("tag", out var tag) && tag.Length > 0 ? noted.SetItem("tag", LogTag.Expand(tag, container)) : noted;
    }

    /// <summary>
    /// Whether the log can be read on this host. For drivers that send it elsewhere, this can be switched off by an option.
    /// </summary>
    internal static bool IsReadable(LogConfig? log) => log is null || (log.Type != LogOptions.None && Flag(log, "cache-disabled") != true);

    /// <summary>The labels and variables that the options <c>labels</c> and <c>env</c> choose.</summary>
    internal static ImmutableDictionary<string, string> Descriptions(LogConfig log, StoredContainer container)
    {
        var noted = ImmutableDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        var config = container.Config;
        AddSelected("labels", config.Labels);
        AddSelected("env", config.Env.Select(e => e.Split('=', 2)).Where(e => e.Length == 2).DistinctBy(e => e[0])
            .ToDictionary(e => e[0], e => e[1], StringComparer.Ordinal));
        return noted.ToImmutable();

        void AddSelected(string option, IReadOnlyDictionary<string, string> values)
        {
            foreach (var name in log.Config.GetValueOrDefault(option, "")
                .Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
            {
                if (values.TryGetValue(name, out var value))
                    noted[name] = value;
            }

            if (log.Config.GetValueOrDefault(option + "-regex", "") is not { Length: > 0 } pattern)
                return;
            foreach (var (name, value) in values.Where(v => Regex.IsMatch(v.Key, pattern, RegexOptions.NonBacktracking)))
                noted[name] = value;
        }
    }

    private static long? SizeOf(LogConfig log, string option) =>
        log.Config.TryGetValue(option, out var size) && size != "-1" ? LogOptions.Size(size) : null;

    private static int? FilesOf(LogConfig log, string option = "max-file") =>
        log.Config.TryGetValue(option, out var files) ? int.Parse(files, CultureInfo.InvariantCulture) : null;

    private static bool? Flag(LogConfig log, string option) =>
        log.Config.TryGetValue(option, out var text) ? LogOptions.IsTrue(text) : null;
}
