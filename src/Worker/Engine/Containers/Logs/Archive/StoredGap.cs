namespace Orchestrator.Worker.Engine.Containers.Logs.Archive;

/// <summary>A period of which the archive has given up whole logs of a service. It is stored as the name of an empty file.</summary>
internal sealed record StoredGap(LogLoss Loss, DateTimeOffset From, DateTimeOffset To)
{
    private const string Prefix = "gap";

    /// <summary>Closer gaps become one gap, which bounds their number.</summary>
    private static readonly TimeSpan MinDistance = TimeSpan.FromHours(1);

    internal string FileName => FormattableString.Invariant($"{Prefix}.{(int)Loss}.{From.UtcTicks}.{To.UtcTicks}");

    internal static StoredGap? Parse(string fileName) =>
        fileName.Split('.') is [Prefix, var loss, var from, var to] && TaskLog.Number(loss) is { } number
        && TaskLog.TimeOf(TaskLog.Number(from)) is { } first && TaskLog.TimeOf(TaskLog.Number(to)) is { } last
            ? new((LogLoss)number, first, last)
            : null;

    /// <summary>An expired gap takes in all gaps before its end, because their lines would have expired too.</summary>
    internal bool Joins(StoredGap other) => Loss == LogLoss.Expired
        ? other.Loss == Loss || other.To <= To
        : other.Loss == Loss && other.From - To < MinDistance && From - other.To < MinDistance;

    internal StoredGap Join(StoredGap other) =>
        this with { From = other.From < From ? other.From : From, To = other.To > To ? other.To : To };
}
