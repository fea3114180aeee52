using System.Globalization;
using System.Text.RegularExpressions;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Shared.Validation;

/// <summary>A rule of the kernel's devices controller; null numbers mean all.</summary>
public sealed record DeviceRule(string Type, long? Major, long? Minor, string Access);

/// <summary>Parses devices and rules for them. Only the host that runs the container knows whether a device exists.</summary>
public static partial class DeviceValidation
{
    /// <summary>Reading, writing and creating device nodes.</summary>
    public const string AllAccess = "rwm";

    /// <summary>Every error in a device.</summary>
    public static IEnumerable<string> Problems(DeviceMapping device)
    {
        if (CdiName.Parse(device.PathOnHost) is not null)
        {
            if ((device.PathInContainer.Length > 0 && device.PathInContainer != device.PathOnHost)
                || device.CgroupPermissions is not ("" or AllAccess))
                yield return $"'{device.PathOnHost}' gets its paths and its mode from its CDI file";
            yield break;
        }

        if (!device.PathOnHost.StartsWith('/'))
            yield return $"'{device.PathOnHost}' is not a path of a device on the host";
        if (device.PathInContainer.Length > 0
            && (!device.PathInContainer.StartsWith('/') || device.PathInContainer.Split('/').Any(p => p is "." or "..")))
            yield return $"'{device.PathInContainer}' is not an absolute path";
        if (!IsAccess(device.CgroupPermissions))
            yield return $"invalid device mode: {device.CgroupPermissions}";
    }

    /// <summary>
    /// Parses <c>TYPE MAJOR:MINOR ACCESS</c>, where the numbers may be <c>*</c>. On failure, <paramref name="problem"/> is the error.
    /// </summary>
    public static DeviceRule? Rule(string text, out string problem)
    {
        var match = RulePattern().Match(text);
        if (match.Success && Number(match.Groups["major"].Value, out var major) && Number(match.Groups["minor"].Value, out var minor))
        {
            problem = "";
            return new DeviceRule(match.Groups["type"].Value, major, minor, match.Groups["access"].Value);
        }

        problem = $"invalid device cgroup rule format: '{text}'";
        return null;
    }

    private static bool Number(string text, out long? number)
    {
        number = null;
        if (text == "*")
            return true;
        if (!uint.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var value))
            return false;
        number = value;
        return true;
    }

    private static bool IsAccess(string text) =>
        text.Length <= AllAccess.Length && text.All(AllAccess.Contains) && text.Distinct().Count() == text.Length;

    [GeneratedRegex(@"^(?<type>[acb]) (?<major>[0-9]+|\*):(?<minor>[0-9]+|\*) (?<access>[rwm]{1,3})\z",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex RulePattern();
}
