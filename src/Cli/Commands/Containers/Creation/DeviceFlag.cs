using Orchestrator.Cli.Compose.Values;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Commands.Containers.Creation;

/// <summary><c>--device HOST[:CONTAINER][:rwm]</c>, and device limits of the form <c>PATH:AMOUNT</c>.</summary>
internal static class DeviceFlag
{
    internal static DeviceMapping Parse(string text)
    {
        var parsed = DeviceSpecs.Parse(text);
        return parsed.Error is null ? parsed.Value : throw new CommandException($"bad format for path: {parsed.Error}");
    }

    internal static WeightDevice Weight(string text) =>
        Split(text) is var (path, value) && int.TryParse(value, System.Globalization.CultureInfo.InvariantCulture, out var weight)
            ? new WeightDevice { Path = path, Weight = weight }
            : throw new CommandException($"bad format: '{text}': write DEVICE-PATH:WEIGHT");

    internal static ThrottleDevice Bytes(string text) =>
        Split(text) is var (path, value) && ByteSizes.Parse(value) is { Error: null } rate
            ? new ThrottleDevice { Path = path, Rate = rate.Value }
            : throw new CommandException($"bad format: '{text}': write DEVICE-PATH:BYTES, as in /dev/sda:1m for 1 MiB per second");

    internal static ThrottleDevice Operations(string text) =>
        Split(text) is var (path, value)
            && long.TryParse(value, System.Globalization.NumberStyles.None, System.Globalization.CultureInfo.InvariantCulture, out var rate)
            ? new ThrottleDevice { Path = path, Rate = rate }
            : throw new CommandException(
                $"bad format: '{text}': write DEVICE-PATH:NUMBER, as in /dev/sda:100 for 100 operations per second");

    private static (string Path, string Value)? Split(string text)
    {
        var colon = text.LastIndexOf(':');
        return colon > 0 && text[0] == '/' ? (text[..colon], text[(colon + 1)..]) : null;
    }
}
