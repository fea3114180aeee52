using System.Collections.Immutable;
using Orchestrator.Daemon.Metrics.Otlp;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Daemon.Settings;

/// <summary>The command line of <c>orch daemon</c>: its flags, and the configuration file, which is read again at SIGHUP.</summary>
public sealed record DaemonStartup
{
    public const string DefaultFile = "/etc/orch/daemon.json";

    /// <summary>The file that was asked for, which must exist; null: <see cref="DefaultFile"/>, if there is one.</summary>
    public string? ConfigFile { get; init; }

    /// <summary>The values of the flags that were given, by the keys of their settings.</summary>
    public ImmutableSortedDictionary<string, ImmutableArray<string>> Flags { get; init; } = SettingsPlan.Nothing;

    /// <summary>Only check the settings.</summary>
    public bool Validate { get; init; }

    /// <summary>Reads the configuration file, puts the flags over it, and reads the files that the settings name.</summary>
    internal LoadedSettings Load(DateTimeOffset now)
    {
        var problems = new List<Problem>();
        var path = ConfigFile ?? DefaultFile;
        var file = FileSettings.None;
        try
        {
            if (ConfigFile is not null || File.Exists(path))
                file = FileSettings.Read(InputFile.Read(path), path, problems);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            problems.Add(new("--config-file", $"{path} cannot be read: {e.Message}"));
        }

        var loaded = SettingsPlan.Merge(Flags, file, problems);
        var wrong = new List<Problem>();
        if (File.Exists(Path.Combine(loaded.Options.DataRoot, "engine-id"))
            && Directory.Exists(Path.Combine(loaded.Options.DataRoot, "image")))
            wrong.Add(new("--data-root", $"'{loaded.Options.DataRoot}' holds Docker's data, which orch would damage: name another folder"));
        var tls = loaded.Options.Tls?.Read(wrong, now);
        var otlp = new OtlpVariables(Environment.GetEnvironmentVariable, wrong).Read(loaded.Options.OtlpEndpoint);
        return loaded with
        {
            Tls = tls, Otlp = otlp, Problems = [.. loaded.Problems, .. wrong.Select(p => SettingsPlan.Locate(p, Flags, file))],
        };
    }
}
