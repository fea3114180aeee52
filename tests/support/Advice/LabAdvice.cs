using static Orchestrator.Shared.Model.Problems.ProblemTypes;

namespace Orchestrator.Tests.Advice;

/// <summary>The codes whose advice each lab of the acceptance tests follows. Each lab checks its list at its end.</summary>
internal static class LabAdvice
{
    internal static string[] OfServices { get; } = [nameof(TaskExited), nameof(RequestsFailing), nameof(DashboardWithoutUsers)];

    internal static string[] OfVolumes { get; } =
        [nameof(VolumeNotInPlace), nameof(VolumeCannotFailOver), nameof(BackupRepositoryMissing), nameof(BackupVerifyFailed)];

    internal static string[] OfFiles { get; } = [nameof(VolumeFilesDiffer), nameof(VolumeFilesPassedOver)];

    internal static string[] OfManagers { get; } = [nameof(QuorumAtRisk), nameof(NoLeader)];

    internal static string[] OfDisks { get; } = ["DiskPressure", "DiskFull"];

    internal static IEnumerable<string> All => [.. OfServices, .. OfVolumes, .. OfFiles, .. OfManagers, .. OfDisks];
}
