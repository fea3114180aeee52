using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Engine.Containers.Logs.Archive;

namespace Orchestrator.Daemon.Settings;

/// <summary>The settings below <c>task-logs</c>.</summary>
public sealed record TaskLogOptions
{
    private const string AgeFlag = "--task-logs-max-age", SizeFlag = "--task-logs-max-size";

    private TimeSpan? MaxAge { get; init; }
    private string? MaxSize { get; init; }

    internal static IEnumerable<DaemonSetting> Settings =>
    [
        new(AgeFlag, "task-logs.max-age", SettingKind.Duration, "How long the log of a stopped task is kept (default 168h)",
            (o, v) => o with { TaskLogs = o.TaskLogs with { MaxAge = GoDuration.Parse(v[0]) } }) { HelpName = "duration", IsLive = true },
        new(SizeFlag, "task-logs.max-size", SettingKind.Text, "Maximum total size of the logs of stopped tasks on this node (default 1GiB)",
            (o, v) => o with { TaskLogs = o.TaskLogs with { MaxSize = v[0] } }) { HelpName = "bytes", IsLive = true },
    ];

    internal LogRetention Retention =>
        new() { MaxAge = MaxAge ?? new LogRetention().MaxAge, MaxBytes = MaxBytes ?? new LogRetention().MaxBytes };

    private long? MaxBytes => MaxSize is null ? null : MaxSize == "0" ? 0 : BuildCacheOptions.Read(MaxSize);

    internal IEnumerable<Problem> Check()
    {
        if (MaxAge < TimeSpan.Zero)
            yield return new(AgeFlag, "must not be negative");
        if (MaxSize is not null && MaxBytes is not >= 0)
            yield return new(SizeFlag, $"'{MaxSize}' is not a size such as 2GB");
    }
}
