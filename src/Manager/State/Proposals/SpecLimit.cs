using System.Globalization;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.State.Proposals;

/// <summary>Limits the part of a service that a node receives with each of its tasks: the labels and the task template.</summary>
internal static class SpecLimit
{
    /// <summary>Twice what Linux allows a program's arguments and environment by default; see execve(2).</summary>
    internal const int MaxBytes = 4 << 20;

    /// <param name="stored">The service's present spec. One that an earlier release stored above the limit can still be changed.</param>
    internal static IEnumerable<Problem> Check(ServiceSpec spec, ServiceSpec? stored) =>
        Measure(spec) is > MaxBytes and var bytes && (stored is null || Measure(stored) <= MaxBytes)
            ?
            [
                new("", string.Create(
                    CultureInfo.InvariantCulture,
                    $"the labels and the task template have {bytes:N0} bytes, but the limit is {MaxBytes >> 20} MiB: move large values into configs")),
            ]
            : [];

    private static long Measure(ServiceSpec spec) => spec.Labels.Sum(label => (long)label.Key.Length + (label.Value?.Length ?? 0))
        + StateJson.TaskSpec.Write(spec.TaskTemplate).Length;
}
