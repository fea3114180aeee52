using Microsoft.Extensions.Logging;
using Orchestrator.Daemon.Membership;
using Orchestrator.Manager.Api;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Engine.Containers;

namespace Orchestrator.Daemon.Host;

/// <summary>Connects the audit of API calls to the cluster's trail, and to the names of this host's containers.</summary>
internal static class HostAudit
{
    internal static CallAudit Create(
        CallRecorder recorder, NodeMembership membership, ContainerHost containers, ILoggerFactory logs, TimeProvider time)
    {
        var subjects = new AuditSubjects(() => membership.Manager?.Cluster, reference => Find(containers, reference));
        return new(logs.CreateLogger(LogFilter.AuditCategory), time)
        {
            Recorded = recorder.Add, Used = recorder.Add, FindSubject = subjects.Find, IsHidden = subjects.IsHidden,
        };
    }

    private static CallSubject? Find(ContainerHost containers, string reference)
    {
        try
        {
            return containers.TryFind(reference)?.Container is { } found
                ? new(found.Name, found.Config.Labels.GetValueOrDefault(StackSpec.NamespaceLabel)) { Env = found.Config.Env }
                : null;
        }
        catch (InvalidContainerException)
        {
            return null; // several containers match, which the call's handler reports
        }
    }
}
