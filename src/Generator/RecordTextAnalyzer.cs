using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Orchestrator.Generator;

/// <summary>
/// Refuses to turn a record or a Protocol Buffers message into text by its generated <c>ToString</c>. That text would have its secrets in
/// a development build, and the release binary lacks the code (<c>scripts/record-substitutions</c>, <c>src/Server/Substitutions.xml</c>).
/// </summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class RecordTextAnalyzer : DiagnosticAnalyzer
{
    private static readonly DiagnosticDescriptor Formatted = new(
        "ORCH002", "A record is turned into text", "{0} has only a generated ToString: name its members, or write one", "Size",
        DiagnosticSeverity.Warning, isEnabledByDefault: true);

    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics => [Formatted];

    public override void Initialize(AnalysisContext context)
    {
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.EnableConcurrentExecution();
        context.RegisterOperationAction(Check, OperationKind.Interpolation, OperationKind.Binary, OperationKind.Invocation);
    }

    private static void Check(OperationAnalysisContext context)
    {
        foreach (var value in FormattedValues(context.Operation))
        {
            if (FindRecord(Unconverted(value).Type) is { } record)
                context.ReportDiagnostic(Diagnostic.Create(Formatted, value.Syntax.GetLocation(), record.Name));
        }
    }

    private static IEnumerable<IOperation> FormattedValues(IOperation operation) => operation switch
    {
        IInterpolationOperation hole => [hole.Expression],
        IBinaryOperation { Type.SpecialType: SpecialType.System_String } sum => [sum.LeftOperand, sum.RightOperand],
        IInvocationOperation { TargetMethod.Name: nameof(ToString), Instance: { } instance } => [instance],
        IInvocationOperation call when Formats(call.TargetMethod) => call.Arguments.Select(argument => argument.Value),
        _ => [],
    };

    private static bool Formats(IMethodSymbol method) => method.Name == "AppendFormatted"
        || method.ContainingType.Name is "String" or "StringBuilder" or "TextWriter" or "Console" or "LoggerExtensions"
        || method.Attribute("LoggerMessageAttribute") is not null;

    private static IOperation Unconverted(IOperation value) =>
        value is IConversionOperation { IsImplicit: true } conversion ? Unconverted(conversion.Operand) : value;

    /// <summary>Also finds the record in a list, a tuple or a nullable value.</summary>
    private static ITypeSymbol? FindRecord(ITypeSymbol? type) => type switch
    {
        { IsRecord: true } => HasOwnText(type) ? null : type,
        _ when type?.Interfaces.Any(face => face.Name == "IBufferMessage") is true => type,
        IArrayTypeSymbol array => FindRecord(array.ElementType),
        INamedTypeSymbol { TypeKind: not TypeKind.Delegate } named =>
            named.TypeArguments.Select(FindRecord).FirstOrDefault(record => record is not null),
        _ => null,
    };

    private static bool HasOwnText(ITypeSymbol record) =>
        record.GetMembers(nameof(ToString)).FirstOrDefault(member => member is IMethodSymbol { Parameters.IsEmpty: true }) is { } own
            ? !own.IsImplicitlyDeclared && own.Attribute("CompilerGeneratedAttribute") is null
            : record.BaseType is { } parent && HasOwnText(parent);
}
