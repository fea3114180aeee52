using Orchestrator.Shared.Model;
using Orchestrator.Shared.Networking;

namespace Orchestrator.Cli.Commands;

/// <summary>Formats ids, images and ports for tables.</summary>
internal static class CellFormat
{
    internal static string Id(string id, bool noTrunc)
    {
        var bare = id.StartsWith("sha256:", StringComparison.Ordinal) && !noTrunc ? id[7..] : id;
        return noTrunc || bare.Length <= 12 ? bare : bare[..12];
    }

    /// <summary>The image without its digest, unless <paramref name="noTrunc"/> is set.</summary>
    internal static string Image(string image, bool noTrunc)
    {
        var at = image.IndexOf('@');
        return noTrunc || at < 0 ? image : image[..at];
    }

    /// <summary>In Go's format: <c>2006-01-02 15:04:05 +0000 UTC</c>.</summary>
    internal static string Time(DateTimeOffset time) =>
        time.ToUniversalTime().ToString("yyyy-MM-dd HH:mm:ss '+0000 UTC'", System.Globalization.CultureInfo.InvariantCulture);

    internal static string Labels(IReadOnlyDictionary<string, string> labels) =>
        string.Join(',', labels.OrderBy(l => l.Key, StringComparer.Ordinal).Select(l => $"{l.Key}={l.Value}"));

    /// <summary><c>*:8080->80/tcp</c>, with adjacent ports combined into ranges.</summary>
    internal static string IngressPorts(IEnumerable<PortConfig> ports) =>
        Ranges(ports.Where(p => p.PublishMode == "ingress" && p.PublishedPort > 0));

    internal static string HostPorts(ServiceTask task) =>
        Ranges((task.Status.PortStatus?.Ports ?? []).Where(p => p.PublishedPort > 0));

    private static string Ranges(IEnumerable<PortConfig> ports)
    {
        var ranges = new List<(PortConfig First, int Count)>();
        foreach (var port in ports.OrderBy(p => p.Protocol, StringComparer.Ordinal).ThenBy(p => p.HostIp, StringComparer.Ordinal)
            .ThenBy(p => p.PublishedPort))
        {
            if (ranges.Count > 0 && ranges[^1] is var (first, count) && first.Protocol == port.Protocol && first.HostIp == port.HostIp
                && port.PublishedPort == first.PublishedPort + count && port.TargetPort == first.TargetPort + count)
                ranges[^1] = (first, count + 1);
            else
                ranges.Add((port, 1));
        }
        return string.Join(", ", ranges.Select(
            r => $"{Host(r.First)}:{Span(r.First.PublishedPort, r.Count)}->{Span(r.First.TargetPort, r.Count)}/{r.First.Protocol}"));

        static string Host(PortConfig port) => string.IsNullOrEmpty(port.HostIp) ? "*" : NetworkFamilies.BeforePort(port.HostIp);
    }

    private static string Span(int first, int count) => count == 1 ? $"{first}" : $"{first}-{first + count - 1}";
}
