using System.Globalization;
using System.Text;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Inspection;

/// <summary>The text of <c>node inspect --pretty</c>, in docker's format.</summary>
internal static class NodeText
{
    internal static string Write(Node node)
    {
        var text = new StringBuilder();
        void Line(string line) => text.Append(CultureInfo.InvariantCulture, $"{line}\n");

        var description = node.Description ?? new NodeDescription();
        Line($"ID:\t\t\t{node.Id}");
        Labels(node.Spec.Labels);
        Line($"Hostname:              \t{description.Hostname}");
        Line(string.Create(
            CultureInfo.InvariantCulture, $"Joined at:             \t{node.CreatedAt:yyyy-MM-dd HH:mm:ss.fffffff} +0000 utc"));
        Line("Status:");
        Line($" State:\t\t\t{Word(node.Status.State)}");
        // For Docker's clients the message ends with those of the conditions, which have lines of their own here.
        var repeated = string.Join("; ", node.Status.Conditions.Select(c => c.Message));
        var message = node.Status.Message ?? "";
        if (repeated.Length > 0 && message.EndsWith(repeated, StringComparison.Ordinal))
            message = message[..^repeated.Length].TrimEnd(';', ' ');
        if (message.Length > 0)
            Line($" Message:              \t{message}");
        Line($" Availability:         \t{Word(node.Spec.Availability)}");
        Line($" Address:\t\t{node.Status.Addr}");
        foreach (var floating in Shared.Model.Networking.NodeFloatingAddress.ListOf(node))
            Line($" Floating Address:\t{DisplayText.Clean(floating.Address)} ({(floating.IsHeld ? "holder" : "standby")})");
        if (description.IsBehindNat == true)
            Line(" Behind NAT:\t\tYes");
        if (description.WireGuard is { } encryption)
        {
            Line($"WireGuard:\n Implementation:\t{DisplayText.Clean(encryption.Implementation ?? "none")}");
            Line($" Address:\t\t{node.WireGuardAddr}");
            Line($" Public Key:\t\t{DisplayText.Clean((encryption.Current ?? encryption.Next)?.PublicKey ?? "")}");
        }

        if (node.Status.Conditions.Count > 0)
            Line("Conditions:");
        foreach (var condition in node.Status.Conditions)
            Line(DisplayText.Clean($" {condition.Type} since {condition.Since:u}: {condition.Message}"));
        if (node.ManagerStatus is { } manager)
        {
            Line("Manager Status:");
            Line($" Address:\t\t{manager.Addr}");
            Line($" Raft Status:\t\t{Word(manager.Reachability)}");
            Line($" Leader:\t\t{(manager.Leader ? "Yes" : "No")}");
        }
        Line("Platform:");
        Line($" Operating System:\t{description.Platform.Os}");
        Line($" Architecture:\t\t{description.Platform.Architecture}");
        Line("Resources:");
        Line(string.Create(CultureInfo.InvariantCulture, $" CPUs:\t\t\t{description.Resources.NanoCpus / 1_000_000_000}"));
        Line($" Memory:\t\t{Humanized.BinarySize(description.Resources.MemoryBytes)}");
        foreach (var kind in description.Resources.GenericResources.GroupBy(resource => resource.Kind, StringComparer.Ordinal))
            Line($" {kind.Key}:\t\t{string.Join(", ", kind.Select(resource => resource.ValueText))}");
        if (description.Engine.Plugins.Count > 0)
            Line("Plugins:");
        foreach (var kind in description.Engine.Plugins.GroupBy(p => p.Type).OrderBy(p => p.Key, StringComparer.Ordinal))
            Line($" {kind.Key}:\t\t{string.Join(", ", kind.Select(p => p.Name))}");
        Line($"Engine Version:\t\t{description.Engine.EngineVersion}");
        Labels(description.Engine.Labels, "Engine Labels:");
        if (description.TlsInfo is { } tls)
        {
            Line($"TLS Info:\n TrustRoot:\n{tls.TrustRoot}");
            Line($" Issuer Subject:\t{tls.CertIssuerSubject}");
            Line($" Issuer Public Key:\t{tls.CertIssuerPublicKey}");
        }

        return text.ToString().TrimEnd('\n');

        void Labels(IReadOnlyDictionary<string, string> labels, string title = "Labels:")
        {
            if (labels.Count > 0)
                Line(title);
            foreach (var (key, value) in labels.OrderBy(l => l.Key, StringComparer.Ordinal))
                Line($" - {key}={value}");
        }
    }

    private static string Word<T>(T value)
    {
        var word = value?.ToString() ?? "";
        return word.Length == 0 ? "" : char.ToUpperInvariant(word[0]) + word[1..].ToLowerInvariant();
    }
}
