using System.Collections.Immutable;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Orchestrator.Daemon.Roots;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Daemon.Settings;

/// <summary>
/// Makes the handler of the dashboard's requests. It reads stack files as the command line does, which the daemon does not know.
/// </summary>
/// <param name="socket">The path of the daemon's own socket.</param>
public delegate RequestDelegate DashboardFactory(string socket, DashboardCluster cluster, ILoggerFactory logs);

/// <summary>The command line of <c>orch daemon</c>: its flags, and the configuration file, which is read again at SIGHUP.</summary>
public sealed record DaemonStartup
{
    public const string DefaultFile = "/etc/orch/daemon.json";

    /// <summary>The file that was asked for, which must exist; null: <see cref="DefaultFile"/>, if there is one.</summary>
    public string? ConfigFile { get; init; }

    /// <summary>The values of the flags that were given, by the keys of their settings.</summary>
    public ImmutableSortedDictionary<string, ImmutableArray<string>> Flags { get; init; } = SettingsPlan.Nothing;

    /// <summary>Null: this daemon serves no dashboard.</summary>
    public DashboardFactory? Dashboard { get; init; }

    /// <summary>Only check the settings.</summary>
    public bool Validate { get; init; }

    /// <summary>The roots that the daemon would use. A problem in the settings is for the daemon to report.</summary>
    public (string DataRoot, string ExecRoot) ReadRoots()
    {
        var options = SettingsPlan.Merge(Flags, ReadFile([]), []).Options;
        return (Path.IsPathRooted(options.DataRoot) ? options.DataRoot : DaemonOptions.DefaultDataRoot,
            Path.IsPathRooted(options.ExecRoot) ? options.ExecRoot : DaemonOptions.DefaultExecRoot);
    }

    /// <summary>Reads the configuration file, puts the flags over it, and reads the files and roots that the settings name.</summary>
    internal LoadedSettings Load(DateTimeOffset now)
    {
        var problems = new List<Problem>();
        var file = ReadFile(problems);
        var loaded = SettingsPlan.Merge(Flags, file, problems);
        var wrong = CheckRoots(loaded.Options).ToList();
        var tls = loaded.Options.Tls?.Read(wrong, now);
        var otlp = new OtlpVariables(Environment.GetEnvironmentVariable, wrong).Read(loaded.Options.OtlpEndpoint);
        return loaded with
        {
            Tls = tls, Otlp = otlp, Problems = [.. loaded.Problems, .. wrong.Select(p => SettingsPlan.Locate(p, Flags, file))],
        };
    }

    private static IReadOnlyList<Problem> CheckRoots(DaemonOptions options)
    {
        if (!Path.IsPathRooted(options.DataRoot) || !Path.IsPathRooted(options.ExecRoot))
            return [];
        try
        {
            return new InstanceRoots(options.DataRoot, options.ExecRoot).Check();
        }
        catch (UnauthorizedAccessException) when (!Environment.IsPrivilegedProcess)
        {
            return []; // this user can validate the file, but cannot start a daemon
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return [new("--data-root and --exec-root", $"cannot be read: {e.Message}")];
        }
    }

    private FileSettings ReadFile(List<Problem> problems)
    {
        var path = ConfigFile ?? DefaultFile;
        try
        {
            if (ConfigFile is not null || File.Exists(path))
                return FileSettings.Read(InputFile.ReadText(path), path, problems);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            problems.Add(new("--config-file", e.Message));
        }

        return FileSettings.None;
    }
}
