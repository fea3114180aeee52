using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Manager.Alerts;

/// <summary>Finds the problems in successive states. The subject of every stored alert is evaluated in each call.</summary>
internal sealed class AlertFinder
{
    private readonly ServiceSuspects services = new();
    private readonly TableSweep<string, OwnedVolume> volumes = new();
    private readonly TableSweep<ServiceId, RoutedService> routes = new();

    internal List<Symptom> Find(ClusterState state, ManagersView managers, DateTimeOffset now) =>
    [
        .. NodeSymptoms.List(state, managers),
        .. services.Evaluate(state, now),
        .. volumes.Evaluate(state.Volumes, AlertKeys.Subjects(state, AlertKeys.OfVolume), v => VolumeSymptoms.List(state, v, now)),
        .. routes.Evaluate(
            state.RouteIndex.ByService, AlertKeys.Subjects(state, AlertKeys.OfRoute).Select(id => new ServiceId(id)),
            service => RouteSymptoms.List(state, service, now)),
    ];
}
