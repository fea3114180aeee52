using Orchestrator.Runtime.Spec;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Validation;

namespace Orchestrator.Worker.Engine.Containers.Plan;

/// <summary>Checks <c>Devices</c>, <c>DeviceRequests</c> and <c>DeviceCgroupRules</c>.</summary>
internal static class DeviceCheck
{
    internal static void Check(HostConfig host, List<Problem> problems)
    {
        problems.AddRange(host.Devices.SelectMany(DeviceValidation.Problems).Select(p => new Problem("HostConfig.Devices", p)));
        problems.AddRange(GenericResourceValidation.Problems(host.DeviceRequests).Select(p => new Problem("HostConfig.DeviceRequests", p)));
        foreach (var rule in host.DeviceCgroupRules)
        {
            if (DeviceValidation.Rule(rule, out var problem) is null)
                problems.Add(new Problem("HostConfig.DeviceCgroupRules", problem));
        }
    }

    /// <summary>Null when the text is not a valid rule.</summary>
    internal static OciDeviceRule? Rule(string text) => DeviceValidation.Rule(text, out _) is not { } rule ? null
        : new OciDeviceRule { Allow = true, Type = rule.Type, Major = rule.Major, Minor = rule.Minor, Access = rule.Access };
}
