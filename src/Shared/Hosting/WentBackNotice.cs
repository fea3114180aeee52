using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Hosting;

/// <summary>The condition of a node that has gone back in time, whichever part has noticed. It expires, as nothing repairs it.</summary>
public static class WentBackNotice
{
    private const string Message = "this node has gone back to an earlier state, as after the restore of a snapshot. It catches up by "
        + "itself, and newer standby copies take over. Its volumes without a standby have lost their later writes: \"orch volume "
        + "restore\" brings back a backup. This warning ends after an hour";

    private static readonly TimeSpan Duration = TimeSpan.FromHours(1);

    public static void Raise(NodeConditions conditions) => conditions.Set(ConditionTypes.NodeWentBack, "", Message);

    public static void Expire(NodeConditions conditions, DateTimeOffset now)
    {
        if (conditions.Current.Any(condition => condition.Type == ConditionTypes.NodeWentBack && now - condition.Since >= Duration))
            conditions.Set(ConditionTypes.NodeWentBack, "", null);
    }
}
