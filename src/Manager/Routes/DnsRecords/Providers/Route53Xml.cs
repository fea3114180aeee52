namespace Orchestrator.Manager.Routes.DnsRecords.Providers;

/// <summary>
/// The XML of Route 53, whose inner elements have no attributes and never contain an element of their own name. System.Xml would add
/// megabytes to the binary.
/// </summary>
internal static class Route53Xml
{
    /// <summary>The content of each element of that name, at any depth.</summary>
    internal static IEnumerable<string> List(string xml, string name) =>
        xml.Split($"<{name}>").Skip(1).Select(rest => rest.Split($"</{name}>", 2)[0]);

    /// <summary>The text of the first element of that name.</summary>
    internal static string? FindText(string xml, string name) => List(xml, name).FirstOrDefault()?
        .Replace("&quot;", "\"", StringComparison.Ordinal).Replace("&apos;", "'", StringComparison.Ordinal)
        .Replace("&lt;", "<", StringComparison.Ordinal).Replace("&gt;", ">", StringComparison.Ordinal)
        .Replace("&amp;", "&", StringComparison.Ordinal);

    internal static string Escape(string text) => text.Replace("&", "&amp;", StringComparison.Ordinal)
        .Replace("<", "&lt;", StringComparison.Ordinal).Replace(">", "&gt;", StringComparison.Ordinal);
}
