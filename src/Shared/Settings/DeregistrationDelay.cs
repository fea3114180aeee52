using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Shared.Settings;

/// <summary>The label that says how long a service's task runs on after the API has stopped listing it as running.</summary>
public static class DeregistrationDelay
{
    public const string Label = "orch.deregistration-delay";

    public static readonly TimeSpan Max = TimeSpan.FromMinutes(10);

    /// <summary>Null if the label is missing or invalid.</summary>
    public static TimeSpan? Read(ServiceSpec spec) =>
        spec.Labels.GetValueOrDefault(Label) is { } text && GoDuration.Parse(text) is { } delay && delay <= Max ? delay : null;
}
