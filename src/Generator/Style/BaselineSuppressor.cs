using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Orchestrator.Generator.Style;

/// <summary>Hides a member's violations while it has no more of them than the <see cref="StyleBaseline"/> counts.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class BaselineSuppressor : DiagnosticSuppressor
{
    private const string Reason = $"The code is older than the rule, and is listed in {StyleBaseline.FileName}.";

    public override ImmutableArray<SuppressionDescriptor> SupportedSuppressions { get; } =
        [new("ORCH101", StyleBaseline.LongMethod, Reason), new("ORCH102", StyleBaseline.NestedConditional, Reason)];

    public override void ReportSuppressions(SuppressionAnalysisContext context)
    {
        var file = context.Options.AdditionalFiles.FirstOrDefault(added => Path.GetFileName(added.Path) == StyleBaseline.FileName);
        var allowed = StyleBaseline.Parse(file?.GetText(context.CancellationToken)?.ToString() ?? "");
        var old = context.ReportedDiagnostics.GroupBy(Key).Where(member => member.Count() <= allowed.GetValueOrDefault(member.Key));
        foreach (var violation in old.SelectMany(member => member))
        {
            var suppression = SupportedSuppressions.Single(candidate => candidate.SuppressedDiagnosticId == violation.Id);
            context.ReportSuppression(Suppression.Create(suppression, violation));
        }
    }

    private static string Key(Diagnostic violation) =>
        StyleBaseline.Key(violation.Id, violation.Location.SourceTree!.GetRoot().FindNode(violation.Location.SourceSpan));
}
