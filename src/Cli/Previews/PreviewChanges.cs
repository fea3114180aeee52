namespace Orchestrator.Cli.Previews;

/// <summary>Collects the differences between a preview and its file, for the few lines that a deploy prints.</summary>
internal sealed class PreviewChanges
{
    private readonly List<string> hosts = [];
    private readonly List<string> replaced = [];
    private readonly List<string> dropped = [];
    private readonly List<string> variables = [];
    private readonly List<string> outside = [];

    internal void Rename(string host, string own) => hosts.Add($"{own} for {host}");

    /// <param name="subject">Such as <c>volume shop-db</c>.</param>
    internal void Replace(string subject) => replaced.Add(subject);

    internal void Drop(string subject) => dropped.Add(subject);

    /// <param name="key">A key of a volume's <c>x-orch</c>.</param>
    internal void DropSetting(string key) =>
        Drop(key.StartsWith("backup", StringComparison.Ordinal) ? "backups" : "standby copies and failover");

    /// <summary>Records a variable whose value has one of production's host names.</summary>
    internal void AddVariable(string name) => variables.Add(name);

    /// <param name="address">With the place that states it.</param>
    internal void AddOutside(string address) => outside.Add(address);

    internal List<string> Describe(string stack) =>
    [
        .. Line($"Preview {stack} has the host name ", hosts),
        .. Line($"Preview {stack} uses its own resources instead of ", replaced),
        .. Line($"Preview {stack} has no ", dropped, ", no "),
        .. Line($"Preview {stack} still has production's host name in the value of ", variables),
        .. Line($"Preview {stack} may share these outside addresses with production: ", outside),
    ];

    private static string[] Line(string start, List<string> items, string separator = ", ") =>
        items.Count == 0 ? [] : [start + string.Join(separator, items.Distinct(StringComparer.Ordinal))];
}
