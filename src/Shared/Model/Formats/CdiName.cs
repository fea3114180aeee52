using System.Text.RegularExpressions;

namespace Orchestrator.Shared.Model.Formats;

/// <summary>The qualified name of a device of the Container Device Interface: <c>vendor.com/class=name</c>.</summary>
/// <param name="Kind"><c>vendor.com/class</c>.</param>
public readonly partial record struct CdiName(string Kind, string Device)
{
    /// <summary>The name that stands for all devices of a kind.</summary>
    public const string All = "all";

    /// <summary>Null for any other text, such as a path.</summary>
    public static CdiName? Parse(string text) =>
        text.Split('=', 2) is [var kind, var device] && IsKind(kind) && IsDevice(device) ? new(kind, device) : null;

    public static bool IsKind(string text) => KindPattern().IsMatch(text);

    public static bool IsDevice(string text) => DevicePattern().IsMatch(text);

    public override string ToString() => $"{Kind}={Device}";

    [GeneratedRegex(@"^[A-Za-z][A-Za-z0-9_.-]{0,252}/[A-Za-z][A-Za-z0-9_.-]{0,62}\z", RegexOptions.CultureInvariant)]
    private static partial Regex KindPattern();

    [GeneratedRegex(@"^[A-Za-z0-9][A-Za-z0-9_.:-]{0,252}\z", RegexOptions.CultureInvariant)]
    private static partial Regex DevicePattern();
}
