using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Orchestrator.Generator;

/// <summary>
/// Refuses a lock that a <c>finally</c> block takes itself. The release binary has kept such a lock for ever, while every development
/// build released it. A method that the block calls may take the lock.
/// </summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class LockInFinallyAnalyzer : DiagnosticAnalyzer
{
    private static readonly DiagnosticDescriptor Rule = new(
        "ORCH002", "A finally block takes a lock",
        "The release binary may never release a lock that a finally block takes: move the lock into a method, and call that", "Reliability",
        DiagnosticSeverity.Error, isEnabledByDefault: true);

    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics => [Rule];

    public override void Initialize(AnalysisContext context)
    {
        context.EnableConcurrentExecution();
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.RegisterOperationAction(Check, OperationKind.Lock, OperationKind.Invocation);
    }

    private static void Check(OperationAnalysisContext context)
    {
        if (IsInFinally(context.Operation) && TakesLock(context.Operation))
            context.ReportDiagnostic(Diagnostic.Create(Rule, context.Operation.Syntax.GetLocation()));
    }

    private static bool TakesLock(IOperation operation) => operation is not IInvocationOperation { TargetMethod: var method }
        || method.ReturnType.ToDisplayString() == "System.Threading.Lock.Scope"
        || (method.Name is "Enter" or "TryEnter"
            && method.ContainingType.ToDisplayString() is "System.Threading.Lock" or "System.Threading.Monitor");

    /// <summary>A lambda or a local function is compiled as a method of its own.</summary>
    private static bool IsInFinally(IOperation operation) => operation.Parent switch
    {
        null or IAnonymousFunctionOperation or ILocalFunctionOperation => false,
        ITryOperation outer when outer.Finally == operation => true,
        var parent => IsInFinally(parent),
    };
}
