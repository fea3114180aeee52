using System.Text.Json;
using Orchestrator.Shared.Model.Volumes.Csi;

namespace Orchestrator.Shared.Model;

/// <summary>Wire names of states, as in their JSON, for tables, filters, events and headers.</summary>
public static class WireNames
{
    public static string ToWireName(this UpdateState state) => SnakeCase(state.ToString());

    public static string ToWireName(this DeployState state) => SnakeCase(state.ToString());

    public static string ToWireName(this DeployFailureAction action) => SnakeCase(action.ToString());

    public static string ToWireName(this NodeState state) => SnakeCase(state.ToString());

    public static string ToWireName(this NodeAvailability availability) => SnakeCase(availability.ToString());

    public static string ToWireName(this TaskState state) => SnakeCase(state.ToString());

    public static string ToWireName(this Problems.ProblemSeverity severity) => SnakeCase(severity.ToString());

    public static string ToWireName(this RunState state) => SnakeCase(state.ToString());

    public static string ToWireName(this ServicePriority priority) => SnakeCase(priority.ToString());

    public static string ToWireName(this RunOverlap overlap) => SnakeCase(overlap.ToString());

    public static string ToWireName(this ContainerRunState state) => SnakeCase(state.ToString());

    public static string ToWireName(this RevisionCause cause) => SnakeCase(cause.ToString());

    public static string ToWireName(this VersionKind kind) => SnakeCase(kind.ToString());

    public static string ToWireName(this VersionVerdict verdict) => SnakeCase(verdict.ToString());

    public static string ToWireName(this Alerts.WebhookFormat format) => SnakeCase(format.ToString());

    public static string ToWireName(this Users.UserRole role) => SnakeCase(role.ToString());

    public static string ToWireName(this RebalanceMoveState state) => SnakeCase(state.ToString());

    public static string ToWireName(this TraceHopKind kind) => SnakeCase(kind.ToString());

    public static string ToWireName(this TraceStatus status) => SnakeCase(status.ToString());

    public static string ToWireName(this WhatIfVerdict verdict) => SnakeCase(verdict.ToString());

    public static string ToWireName(this WhatIfTaskOutcome outcome) => SnakeCase(outcome.ToString());

    public static string ToWireName(this HealthStatus status) => SnakeCase(status.ToString());

    public static string ToWireName(this LocalNodeState state) => SnakeCase(state.ToString());

    public static string ToWireName(this VolumeScope scope) => scope == VolumeScope.OneNode ? "single" : "multi";

    public static string ToWireName(this MountKind kind) => kind == MountKind.NodePath ? "path" : SnakeCase(kind.ToString());

    public static string ToWireName(this VolumeSharing sharing) => sharing.ToString().ToLowerInvariant();

    public static string ToWireName(this VolumeAvailability availability) => SnakeCase(availability.ToString());

    public static string ToWireName(this CertificateSource source) => SnakeCase(source.ToString());

    private static string SnakeCase(string name) => JsonNamingPolicy.SnakeCaseLower.ConvertName(name);
}
